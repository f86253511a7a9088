/// Programs tell errors apart by their class, code or cause. The texts may change, and may quote a user's data.
enum ErrorTextCheck {
    private static let folders = ["Sources/Client/", "Sources/Commands/", "Sources/Simulation/", "chaos/"]
    /// The tables of fixed texts.
    private static let tables = [
        "Sources/Client/ClientCore/Failures/FixedErrors.swift", "Sources/Client/Python/holdfast_client/_wire.py",
    ]
    private static let texts = ["message", "cancelReason", "error.reason", "error.description", "error)\""]
    private static let searches = [
        ".contains(\"", ".hasPrefix(\"", ".hasSuffix(\"", ".firstRange(of: \"", " == \"", " != \"",
    ]

    static func violations(in repository: Repository) -> [String] {
        let swift = repository.files.map { ($0.path, $0.codeAndStrings) }
        return (swift + repository.python.map { ($0, $1) }).sorted { $0.0 < $1.0 }.flatMap { path, text -> [String] in
            guard folders.contains(where: path.hasPrefix), !tables.contains(path) else { return [] }
            return text.byLine.enumerated().filter { readsText(String($1), isPython: path.hasSuffix(".py")) }
                .map { "\(path):\($0.offset + 1) tells errors apart by their text" }
        }
    }

    private static func readsText(_ line: String, isPython: Bool) -> Bool {
        if isPython {
            return [" in error.message", " in str(error)", " in reason", "message.startswith(", "message.endswith("]
                .contains(where: line.holds)
        }
        // A comparison with a text that has a name.
        let isCompared = ["message == ", "message != ", "message.contains", "message.has"].contains(where: line.holds)
        if isCompared,
            ["EtcdError", "Failover.", "Message", "rror.message =="].contains(where: line.holds)
        {
            return true
        }
        return texts.contains { text in searches.contains { line.holds(text + $0) || line.holds(text + "?" + $0) } }
    }
}
