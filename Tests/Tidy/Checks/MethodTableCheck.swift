/// The page of methods has a row for each method that clients can call, and mentions only existing paths and tests.
///
/// A row is `| path | JSON paths | tests | scripts |`, each in back quotes: tests are files of `Tests`, scripts files of the system
/// tests `compat` and `registries`.
enum MethodTableCheck {
    static let list = "Sources/API/CoreMessages/Methods/EtcdMethod.swift"
    static let gatewayList = "Sources/API/CoreMessages/Methods/EtcdMethod+Gateway.swift"
    static let page = "Sources/Member/Services/Services.docc/Methods.md"

    static func violations(in repository: Repository) -> [String] {
        let methods = methods(in: text(of: list, in: repository))
        let jsonPaths = jsonPaths(in: text(of: gatewayList, in: repository))
        guard let text = repository.articles[page] else { return ["there is no page \(page)"] }
        let rows = text.byLine.filter { $0.hasPrefix("| `/") }.map(Row.init)
        let tests = Set(repository.files.filter { $0.folders.first == "Tests" }.map(\.fileName))
        guard !methods.isEmpty else { return ["\(list) lists no methods"] }
        var violations: [String] = []
        for method in methods {
            let own = rows.filter { $0.path == method.path }
            guard own.count == 1 else {
                violations.append("\(method.path) has not exactly one row in \(page)")
                continue
            }
            let expected = jsonPaths[method.name] ?? []
            if own[0].jsonPaths != expected { violations.append("\(method.path) has the JSON paths \(expected)") }
        }
        for row in rows {
            violations += row.violations(methods: methods.map(\.path), tests: tests, scripts: repository.scripts)
        }
        return violations
    }

    private static func text(of path: String, in repository: Repository) -> String {
        repository.files.first { $0.path == path }?.text ?? ""
    }

    /// Parses the cases `case name = "/path"`.
    private static func methods(in text: String) -> [(name: String, path: String)] {
        text.byLine.compactMap { line in
            let parts = line.split(separator: "\"", omittingEmptySubsequences: false)
            let words = parts[0].identifiers
            guard parts.count == 3, words.count == 2, words[0] == "case", parts[1].hasPrefix("/") else { return nil }
            return (String(words[1]), String(parts[1]))
        }
    }

    /// Parses the lines `case .name, .other: ["/path"]`.
    private static func jsonPaths(in text: String) -> [String: [String]] {
        var paths: [String: [String]] = [:]
        for line in text.byLine {
            let parts = line.split(separator: "\"", omittingEmptySubsequences: false)
            let words = parts[0].identifiers
            guard words.first == "case" else { continue }
            let quoted = parts.indices.filter { $0 % 2 == 1 }.map { String(parts[$0]) }
            for name in words.dropFirst() { paths[String(name)] = quoted }
        }
        return paths
    }

    private struct Row {
        var path: String
        var jsonPaths: [String]
        var tests: [String]
        var scripts: [String]

        init(_ line: Substring) {
            let cells = line.split(separator: "|").map(Self.quoted)
            func cell(_ number: Int) -> [String] { number < cells.count ? cells[number] : [] }
            path = cell(0).first ?? ""
            (jsonPaths, tests, scripts) = (cell(1), cell(2), cell(3))
        }

        private static func quoted(_ cell: Substring) -> [String] {
            let parts = cell.split(separator: "`", omittingEmptySubsequences: false)
            return parts.indices.filter { $0 % 2 == 1 }.map { String(parts[$0]) }
        }

        func violations(methods: [String], tests known: Set<String>, scripts knownScripts: Set<String>) -> [String] {
            var violations: [String] = []
            if !methods.contains(path) { violations.append("\(path) has a row and is no method") }
            if tests.isEmpty && scripts.isEmpty { violations.append("nothing tests \(path)") }
            for test in tests where !known.contains("\(test).swift") {
                violations.append("\(path) names the test \(test), which does not exist")
            }
            for script in scripts where !knownScripts.contains(script) {
                violations.append("\(path) names the script \(script), which does not exist")
            }
            return violations
        }
    }
}
