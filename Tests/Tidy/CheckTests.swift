import TestKit
import Testing

/// Tests every check with input that it must report, and with similar input that it must accept.
@Suite struct CheckTests {
    // MARK: Imports

    @Test(
        "a core that imports a system module is found, however it is imported",
        arguments: [
            "import Foundation", "public import Glibc", "@preconcurrency internal import Dispatch",
            "import struct Foundation.URL", "import Synchronization", "internal import LinuxSystem",
        ])
    func ioImport(_ line: String) {
        let bad = Repository(sample: ["Sources/Core/Raft/A.swift": "\(line)\n"])
        expectEqual(ImportCheck.violations(in: bad).count, 1)
        let shell = Repository(sample: ["Sources/Member/Server/A.swift": "\(line)\n"])
        expectEqual(ImportCheck.violations(in: shell), [])
        let comment = Repository(sample: ["Sources/Core/Raft/A.swift": "// \(line)\nlet text = \"\(line)\"\n"])
        expectEqual(ImportCheck.violations(in: comment), [])
    }

    @Test("an import that goes up or sideways in the module layers is found")
    func planImport() {
        let files = [
            "Sources/Core/MVCC/A.swift": "import Raft\n", "Sources/Core/Raft/B.swift": "public import Bytes\n",
        ]
        expectEqual(
            ImportCheck.violations(in: Repository(sample: files)),
            [
                "Sources/Core/MVCC/A.swift imports Raft, which the floor plan puts out of MVCC's reach"
            ])
    }

    @Test(
        "an import from a layer that is not below is found, and so is a module without a layer",
        arguments: [
            ("Sources/Member/Server/A.swift", "Raft", 0), ("Sources/Client/Holdfast/A.swift", "Raft", 1),
            ("Sources/Core/Replica/A.swift", "TimeTestKit", 1), ("Sources/Other/Thing/A.swift", "Glibc", 1),
        ])
    func layers(_ path: String, _ module: String, _ count: Int) {
        let files = [
            path: "import \(module)\n", "Sources/Core/Raft/B.swift": "", "Tests/Support/TimeTestKit/C.swift": "",
        ]
        expectEqual(LayerCheck.violations(in: Repository(sample: files)).count, count)
    }

    @Test("a manifest with dependencies, or with a target that depends on too much, is found")
    func manifest() {
        let manifest = """
            let cores = [
                module("Raft", ["Bytes"]),
                module("MVCC", ["Raft", "Bytes"]),
                .target(name: "Bytes", dependencies: ["CLinux", "Reactor"]),
                tests("RaftTests", ["Raft", "Everything"], exclude: ["Data"]),
            ]
            let package = Package(name: "holdfast", dependencies: [], targets: cores)
            """
        expectEqual(
            ImportCheck.manifestViolations(in: manifest),
            [
                "MVCC may not depend on Raft", "Bytes may not depend on Reactor",
            ])
        let package = #"Package(name: "a", dependencies: [.package(url: "b", from: "1.0.0")], targets: [])"#
        expectEqual(ImportCheck.manifestViolations(in: package), ["Package.swift has dependencies"])
    }

    @Test("targets are read with their dependencies, on one line or several")
    func targets() {
        let manifest = """
            .target(name: "CLinux"),
            module("Bytes", ["CLinux"]),
            module("Determinism"),
            module(
                "Replica",
                ["Raft", "Storage"]
            ),
            tests("EtcdAPITests", [], exclude: ["Golden"]),
            // module("Gone", ["Bytes"]),
            """
        expectEqual(
            Manifest(manifest).targets,
            [
                .init(name: "CLinux", dependencies: []), .init(name: "Bytes", dependencies: ["CLinux"]),
                .init(name: "Determinism", dependencies: []),
                .init(name: "Replica", dependencies: ["Raft", "Storage"]),
                .init(name: "EtcdAPITests", dependencies: []),
            ])
    }

    // MARK: Clocks and random numbers

    @Test(
        "a system clock or randomness is found in a core and in the client library",
        arguments: [
            "let now = ContinuousClock.now", "var g = SystemRandomNumberGenerator()", "Task { await go() }",
            "let x = Int.random(in: 0..<5)", "order.shuffled()",
        ])
    func ambient(_ line: String) {
        expectEqual(AmbientCheck.violations(in: Repository(sample: ["Sources/Core/Raft/A.swift": line])).count, 1)
        expectEqual(AmbientCheck.violations(in: Repository(sample: ["Sources/Client/Holdfast/A.swift": line])).count, 1)
        expectEqual(AmbientCheck.violations(in: Repository(sample: ["cluster/Core/A.swift": line])), [])
        expectEqual(AmbientCheck.violations(in: Repository(sample: ["Sources/Core/Raft/A.swift": "/// \(line)"])), [])
    }

    @Test("an injected random generator is no violation")
    func handedIn() {
        let text = "let x = Int.random(in: 0..<5, using: &randomness)\n"
        expectEqual(AmbientCheck.violations(in: Repository(sample: ["Sources/Core/Raft/A.swift": text])), [])
    }

    @Test("an abort is a violation in a service, and none in a core")
    func aborts() {
        let line = "case .other: unreachable(reason)"
        expectEqual(
            AbortCheck.violations(in: Repository(sample: ["Sources/Member/Services/KV/A.swift": line])).count, 1)
        expectEqual(AbortCheck.violations(in: Repository(sample: ["Sources/Core/Raft/A.swift": line])), [])
    }

    // MARK: Leftovers

    @Test(
        "leftovers are found",
        arguments: [
            "// TO" + "DO: later", "/// FIX" + "ME", "let a = 1 // XX" + "X", "// HA" + "CK around it",
            "<<<<<<< HEAD", "=======", ">>>>>>> branch", "print(a)", "    debugPrint(a)", "dump(a)",
            "let a = try! b()", "let a = b as! C", "// let a = b()", "//     return value(1)", "// }",
            "// if a {", "// foo.bar(baz)", "// counter += 1", "// import Foundation", "//func f() {}",
        ])
    func leftovers(_ line: String) {
        let bad = Repository(sample: ["Sources/Core/Raft/A.swift": "struct A {}\n\(line)\n"])
        expectTrue(!LeftoverCheck.violations(in: bad).isEmpty)
    }

    @Test(
        "prose and ordinary code are no leftovers",
        arguments: [
            "/// Prints nothing; call `print(x)` yourself.", "let text = \"print(a) try! <<<<<<< \"",
            "func fingerprint() {}", "let x = fingerprint(a)", "printer.print(a)", "// MARK: Reading",
            "// If a leader steps down, its waiting reads are dropped (dissertation §6.4).",
            "// Counter-intuitive: a learner grants votes.", "// return early, so that nothing is lost",
            "// Case by case: see above.", "// the first (and only) one", "// 100: varint", "/// let a = b()",
            "let a = try? b()", "// A swap, not a copy: the array is unique", "let a = b as? C",
        ])
    func prose(_ line: String) {
        let good = Repository(sample: ["Sources/Core/Raft/A.swift": "struct A {}\n\(line)\n"])
        expectEqual(LeftoverCheck.violations(in: good), [])
    }

    @Test("a program may print, and so may what is not in Sources")
    func programsPrint() {
        let files = [
            "Sources/Commands/HoldfastCLI/Main.swift": "@main struct Main {}\n",
            "Sources/Commands/HoldfastCLI/B.swift": "print(a)\n",
            "Tests/Core/RaftTests/C.swift": "print(a)\n", "chaos/D.swift": "print(a)\n",
        ]
        expectEqual(LeftoverCheck.violations(in: Repository(sample: files)), [])
    }

    // MARK: Pages

    @Test("a module without a page, or with a poor one, is found")
    func pages() {
        var repository = Repository(sample: ["Sources/Core/Raft/A.swift": "struct A {}\n"])
        expectEqual(DocumentationCheck.violations(in: repository), ["Raft has no page Raft.docc/Raft.md"])
        repository.pages["Raft"] = "# Raft\n"
        expectEqual(DocumentationCheck.violations(in: repository).count, 3)
        let rest = "## Constraints\n\n" + String(repeating: "Never loses a write. ", count: 40)
        repository.pages["Raft"] = "# ``Raft``\n\n" + rest
        expectEqual(DocumentationCheck.violations(in: repository), [])
        repository.pages["Raft"] = "# ``Raft``\n\n## What it may never do\n\n" + rest.dropFirst(15)
        expectEqual(DocumentationCheck.violations(in: repository), [])
        repository.pages["Raft"] = "# ``Draft``\n\n" + rest
        expectEqual(DocumentationCheck.violations(in: repository).count, 1)
    }

    // MARK: Sizes

    @Test("a long file is found")
    func sizes() {
        let long = Repository(sample: ["Sources/Core/Raft/A.swift": String(repeating: "\n", count: 501)])
        expectEqual(SizeCheck.violations(in: long).count, 1)
        let short = Repository(sample: ["Sources/Core/Raft/A.swift": String(repeating: "\n", count: 500)])
        expectEqual(SizeCheck.violations(in: short), [])
        let test = Repository(sample: ["Tests/Core/RaftTests/A.swift": String(repeating: "\n", count: 900)])
        expectEqual(SizeCheck.violations(in: test), [])
        for (module, count) in [("API/EtcdAPI", 0), ("Core/Raft", 1)] {
            let files = ["Sources/\(module)/Generated/A.swift": String(repeating: "\n", count: 501)]
            expectEqual(SizeCheck.violations(in: Repository(sample: files)).count, count)
        }
    }

    // MARK: References

    @Test("a file that nothing refers to is found")
    func unused() {
        let files = [
            "Sources/Core/Raft/Used.swift": "public struct Used {}\n",
            "Sources/Core/Raft/Used+Topic.swift": "extension Used {\n    public mutating func advance() {}\n}\n",
            "Sources/Core/Raft/Used+Idle.swift": "extension Used {\n    func linger() {}\n}\n",
            "Sources/Core/Raft/Used+Comparable.swift": "extension Used: Comparable {}\n",
            "Sources/Core/Raft/Used+Sometimes.swift":
                "#if DEBUG\n    extension Used {\n        func bend() {}\n    }\n#endif\n",
            "Sources/Core/Raft/Used+Never.swift":
                "#if DEBUG\n    extension Used {\n        func snap() {}\n    }\n#endif\n",
            "Sources/Core/Raft/Forgotten.swift": "/// Not Used.\nstruct Forgotten {\n    let Used = 1\n}\n",
            "Tests/Core/RaftTests/UsedTests.swift": "// Forgotten\nvar used = Used()\nused.advance()\nused.bend()\n",
            "Sources/Commands/serve/Serve.swift": "@main struct Serve {}\n",
        ]
        expectEqual(
            ReferenceCheck.violations(in: Repository(sample: files)),
            [
                "Sources/Core/Raft/Forgotten.swift declares Forgotten: nothing refers to it",
                "Sources/Core/Raft/Used+Idle.swift declares linger: nothing refers to it",
                "Sources/Core/Raft/Used+Never.swift declares snap: nothing refers to it",
            ])
    }

    // MARK: Top level

    @Test("what does not belong at the top level is found, and what is of the wrong kind")
    func topLevel() {
        var repository = Repository(sample: [:])
        repository.topLevel = [
            .init(name: "Package.swift", isDirectory: false), .init(name: "Sources", isDirectory: true),
            .init(name: ".ci", isDirectory: true), .init(name: "cluster", isDirectory: true),
        ]
        expectEqual(TopLevelCheck.violations(in: repository), [])
        repository.topLevel += [
            .init(name: "Makefile", isDirectory: false), .init(name: "chaos", isDirectory: false),
            .init(name: "README.md", isDirectory: true),
        ]
        expectEqual(TopLevelCheck.violations(in: repository).count, 3)
    }
}
