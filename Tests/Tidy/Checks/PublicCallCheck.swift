/// Each public call of the library that can make a request runs in whole simulations, or is listed with the reason why it cannot.
/// So does each of its optional parameters.
///
/// It compares names and argument labels, and knows no types. So a call counts for all overloads that it fits. `run.py reach` checks which have run.
enum PublicCallCheck {
    /// The calls that no simulation makes, with the reason. An unnecessary entry is a violation.
    static let excused = [
        "sleep(for:tolerance:) with tolerance": "the protocol `Clock` demands it, and it has no effect",
        "sleep(until:tolerance:) with tolerance": "the protocol `Clock` demands it, and it has no effect",
    ]

    private static let library = ["Sources/Client/Holdfast/", "Sources/Client/ClientEngine/"]
    private static let callers = [
        "Sources/Simulation/Workloads/", "Sources/Simulation/WholeRuns/", "Sources/Commands/",
    ]

    /// A public function that is async or returns a stream, or such a property.
    struct Declaration {
        var name: String
        /// Nil for a property.
        var parameters: [(label: String, isOptional: Bool, isClosure: Bool)]?

        /// Such as `put(_:_:lease:id:)`.
        var signature: String { name + (parameters.map { "(\($0.map { "\($0.label):" }.joined()))" } ?? "") }
    }

    private struct Call {
        /// Nil if there are neither arguments nor a trailing closure.
        var labels: [String]?
        var hasTrailingClosure: Bool
    }

    static func violations(in repository: Repository, excused: [String: String] = excused) -> [String] {
        let declarations = declarations(in: repository)
        let names = Set(declarations.map(\.name))
        var calls: [String: [Call]] = [:]
        for file in repository.files where callers.contains(where: file.path.hasPrefix) && !file.path.holds("/Bench/") {
            calls.merge(self.calls(of: names, in: Tokens(file.code)), uniquingKeysWith: +)
        }
        let uncalled = Set(declarations.flatMap { gaps(of: $0, among: calls[$0.name] ?? []) })
        return uncalled.subtracting(excused.keys).sorted().map { "no simulation calls \($0)" }
            + Set(excused.keys).subtracting(uncalled).sorted().map {
                "\($0) is excused, but is called or does not exist"
            }
    }

    /// The signature if no call fits, or else the signature with each optional parameter that no call passes.
    private static func gaps(of declaration: Declaration, among calls: [Call]) -> [String] {
        let fitting = calls.filter { fits($0, declaration) }
        guard !fitting.isEmpty else { return [declaration.signature] }
        let passed = Set(fitting.flatMap { $0.labels ?? [] } + ["_", "isolation"])
        return (declaration.parameters ?? []).filter { $0.isOptional && !$0.isClosure && !passed.contains($0.label) }
            .map { "\(declaration.signature) with \($0.label)" }
    }

    static func declarations(in repository: Repository) -> [Declaration] {
        repository.files.filter { library.contains(where: $0.path.hasPrefix) && $0.code.holds("public ") }.flatMap {
            file in
            let tokens = Tokens(file.code)
            return tokens.all.indices.filter { tokens[$0] == "public" }.compactMap {
                declaration(after: $0, in: tokens)
            }
        }
    }

    private static func declaration(after start: Int, in tokens: Tokens) -> Declaration? {
        let keyword = ["static", "mutating", "nonisolated"].contains(tokens[start + 1]) ? start + 2 : start + 1
        let name = tokens[keyword + 1]
        guard tokens[keyword] == "func" else {
            guard tokens[keyword] == "var", tokens[keyword + 2] == ":" else { return nil }
            let getter = tokens.first("{", from: keyword)
            let isAsync = tokens[getter + 1] == "get" && tokens[getter + 2] == "async"
            let isOwn = !tokens.all[(keyword + 1)..<getter].contains { ["var", "let", "func", "init"].contains($0) }
            return isOwn && (isAsync || isStream(tokens[keyword + 3])) ? Declaration(name: name) : nil
        }
        let (arguments, end) = tokens.arguments(at: tokens.first("(", from: keyword))
        let effects = tokens.all[end..<tokens.first("{", from: end)]
        // A loop calls the iterator of a sequence.
        guard effects.contains(where: { $0 == "async" || isStream($0) }), name != "next" else { return nil }
        let parameters = arguments.filter { $0.contains(":") }.map {
            (label: $0.first ?? "", isOptional: $0.contains("="), isClosure: $0.contains("-") && $0.contains(">"))
        }
        return Declaration(name: name, parameters: parameters)
    }

    private static func isStream(_ type: String) -> Bool { type == "AsyncStream" || type == "AsyncThrowingStream" }

    private static func calls(of names: Set<String>, in tokens: Tokens) -> [String: [Call]] {
        var calls: [String: [Call]] = [:]
        for (place, name) in tokens.all.enumerated() where names.contains(name) && tokens[place - 1] != "func" {
            var call = Call(labels: tokens[place + 1] == "{" ? [] : nil, hasTrailingClosure: tokens[place + 1] == "{")
            if tokens[place + 1] == "(" {
                let (arguments, end) = tokens.arguments(at: place + 1)
                let labels = arguments.map { $0.dropFirst().first == ":" ? $0.first ?? "" : "_" }
                call = Call(labels: labels, hasTrailingClosure: tokens[end] == "{")
            }
            calls[name, default: []].append(call)
        }
        return calls
    }

    private static func fits(_ call: Call, _ declaration: Declaration) -> Bool {
        guard let parameters = declaration.parameters else { return true }
        guard var labels = call.labels?[...] else { return false }
        for parameter in parameters {
            if labels.first == parameter.label {
                labels.removeFirst()
            } else if !parameter.isOptional, !(parameter.isClosure && call.hasTrailingClosure && labels.isEmpty) {
                return false
            }
        }
        return labels.isEmpty
    }

    /// The words and the other characters of some code, without white space.
    private struct Tokens {
        private(set) var all: [String] = []

        init(_ code: String) {
            var word: [UInt8] = []
            for byte in Array(code.utf8) + [UInt8(ascii: " ")] {
                let letter = byte | 0x20
                if letter >= 0x61 && letter <= 0x7A || byte >= 0x30 && byte <= 0x39 || byte == UInt8(ascii: "_") {
                    word.append(byte)
                    continue
                }
                if !word.isEmpty { all.append(String(decoding: word, as: UTF8.self)) }
                word.removeAll(keepingCapacity: true)
                if byte > 0x20 { all.append(String(Unicode.Scalar(byte))) }
            }
        }

        /// Empty beyond both ends.
        subscript(place: Int) -> String { all.indices.contains(place) ? all[place] : "" }

        func first(_ token: String, from start: Int) -> Int { all[start...].firstIndex(of: token) ?? all.count }

        /// The parts between the commas of the parentheses that open here, and the place after them.
        func arguments(at open: Int) -> (parts: [ArraySlice<String>], end: Int) {
            var (parts, start, depth) = ([ArraySlice<String>](), open + 1, 0)
            for place in open..<all.count {
                if ["(", "[", "{"].contains(all[place]) { depth += 1 }
                if [")", "]", "}"].contains(all[place]) { depth -= 1 }
                guard depth == 0 || depth == 1 && all[place] == "," else { continue }
                if start < place { parts.append(all[start..<place]) }
                if depth == 0 { return (parts, place + 1) }
                start = place + 1
            }
            return (parts, all.count)
        }
    }
}
