/// The reasons that the state machine stores are part of the replicated state, so members of different releases must write the same text.
///
/// The server's table lists them next to the text for users. If the state machine no longer writes the text of a row, a stored text was changed.
enum StoredReasonCheck {
    static let table = "Sources/Member/ServiceCore/Calls/StoredReason.swift"

    static func violations(in repository: Repository) -> [String] {
        let sources = repository.sources.filter { ModuleLayers.stateMachine.contains($0.module ?? "") }.map(
            \.codeAndStrings)
        return reasons(in: repository).flatMap { reason in
            MessageCheck.fragments(of: reason).filter { fragment in !sources.contains { $0.holds(fragment) } }
                .map { "a reason that is part of the replicated state was changed: \($0)" }
        }
    }

    static func reasons(in repository: Repository) -> [String] {
        let text = repository.sources.first { $0.path == table }?.codeAndStrings ?? ""
        return text.byLine.map(String.init).filter { $0.holds(" => ") && !$0.holds("\"") }.compactMap { line in
            line.ranges(of: " => ").first.map { String(line[..<$0.lowerBound].drop { $0 == " " }) }
        }
    }
}
