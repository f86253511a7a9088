import Foundation
import TestKit
import Testing

@testable import MutationsCLI

@Suite struct EditTests {
    private static let source = "import Bytes\nfunc f() {\n    a()\n\n    b()\n    a()\n}"

    private let root = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }

    private func edited(_ edits: String...) throws -> String {
        var file = EditedFile(Self.source, path: "A.swift")
        for text in edits {
            try file.apply(try Edit.parse(("@ A.swift\n" + text).split(separator: "\n"), origin: "Z1")[0])
        }
        return file.text.split(whereSeparator: \.isWhitespace).dropFirst(5).joined(separator: " ")
    }

    @Test func `each mutation of the repository has its place and its own number`() throws {
        let tree = try SourceTree(at: root)
        #expect(try tree.mutatedFiles().count > 20)
        expectEqual(Set(tree.mutations.map(\.id)).count, tree.mutations.count)
        for mutation in tree.mutations {
            let added = mutation.edits.flatMap(\.lines).map { if case .added(let text) = $0 { text } else { "" } }
            let numbers = added.joined().matches(of: /(?:hasMutation|isChosen)\((\d+)\)/).map { Int($0.1) }
            expectEqual(Set(numbers), [Int(mutation.id.dropFirst())], "\(mutation.id)")
        }
    }

    /// The invariants H are about the simulator itself.
    @Test func `each invariant of the product has a mutation`() throws {
        let file = root.appending(path: "Sources/Simulation/Simulation/Invariants/Invariant.swift")
        let ids = try String(contentsOf: file, encoding: .utf8).matches(of: /case \w+ = "([^H]\d+)"/).map { "\($0.1)" }
        let violated = try SourceTree(at: root).mutations.compactMap(\.invariant)
        expectTrue(ids.count > 50)
        expectEqual(ids.filter { !violated.contains($0) }, [])
    }

    @Test func `edits add and replace lines, and share a place in any order`() throws {
        try expectEqual(edited("  a()\n+ x()\n  b()"), "a() x() b() a() }")
        try expectEqual(edited("+ x()"), "a() b() a() } x()")
        let (before, replacing, after) = ("+ x()\n  b()", "- b()\n+ y()", "  b()\n+ z()")
        try expectEqual(edited(before, replacing, after), "a() x() y() z() a() }")
        try expectEqual(edited(after, replacing, before), "a() x() y() z() a() }")
    }

    @Test(
        "a place that is gone, ambiguous or removed twice is an error",
        arguments: [["+ x()\n  c()"], ["+ x()\n  a()"], ["  b()\n  }"], ["- b()", "- b()"], ["b()"]])
    func rejected(_ edits: [String]) {
        #expect(throws: MutationError.self) {
            try edits.count == 1 ? edited(edits[0]) : edited(edits[0], edits[1])
        }
    }
}
