package import CommandCore
internal import Holdfast
internal import JSON

/// `unique check`: prints what a name is compared as, and whether it can be claimed.
package struct UniqueCheckCommand: CheckingCommand {
    static let entry = CommandEntry(
        "check", ["NAMESPACE", "NAME"], "print what a name is compared as, and whether it can be claimed",
        details: """
            Changes nothing. Characters that are invisible or resemble others are printed as escapes. If the name is not free, the exit code is 1.
            """,
        examples: [.init("unique check users JOSÉ", "its normalized form, and its owner or why it is rejected")]
    ) { line throws(UsageError) in UniqueCheckCommand(namespace: line.words[0], value: line.words[1]) }

    let namespace: String
    let value: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let check = try await context.withClient { try await $0.uniqueNames(in: namespace).check([value])[0] }
        let rows = [
            ("name", Self.shown(value)), ("compared as", check.forms.prefix(1).map(Self.shown).joined()),
            ("looks like", check.forms.dropFirst().map(Self.shown).joined(separator: ", ")),
            ("result", check.obstacle(for: value, in: namespace) ?? "free"),
        ].filter { !$0.1.isEmpty }
        let (state, claim): (String, Claim?) =
            switch check.state {
            case .free: ("free", nil)
            case .taken(let claim): ("taken", claim)
            case .blocked: ("blocked", nil)
            case .unfit: ("unfit", nil)
            }
        try context.show(
            Lines(rows.map { "\("\($0):".padded(to: 12)) \($1)" }),
            json: .members([
                "name": .text(value), "normalized": check.forms.first.map { .text($0) },
                "lookalikes": .array(check.forms.dropFirst().map { .text($0) }), "state": .text(state),
                "reason": check.obstacle(for: value, in: namespace).map { .text($0) }, "claim": claim?.json,
            ]),
            table: TextTable(rows.map(\.0), [rows.map(\.1)]))
        return check.state == .free ? .done : .failed
    }

    private static func shown(_ name: String) -> String {
        String(decoding: VisibleText.key(Array(name.utf8)), as: UTF8.self)
    }
}

extension UniqueNames.Check {
    /// The claim of another name that keeps this one from being claimed.
    var lookalike: Claim? {
        guard case .taken(let claim) = state, forms.first?.utf8.elementsEqual(claim.normalized.utf8) == false else {
            return nil
        }
        return claim
    }

    /// For a name that is blocked, such as `Ann is in quarantine for 30 more days; only account-7 can claim it`.
    var blockText: String {
        guard !reason.isEmpty else { return "it is blocked or in quarantine" }
        return "\(blocked.name) \(reason)"
            + (blocked.formerOwner.isEmpty ? "" : "; only \(blocked.formerOwner) can claim it")
    }

    /// Why the name cannot be claimed, on one line; nil if it is free.
    func obstacle(for value: String, in namespace: String) -> String? {
        switch state {
        case .free: return nil
        case .blocked: return VisibleText.cell("blocked: \(blockText)")
        case .taken(let claim):
            guard !claim.owner.isEmpty else {
                return VisibleText.cell("taken: \(claim.value) has an owner, which is hidden from this user")
            }
            let name = lookalike == nil ? claim.value : "it looks like \(claim.value), which"
            return VisibleText.cell("taken: \(name) belongs to \(claim.owner)")
        case .unfit(let reason):
            let subject = "\(namespace)/\(value)".utf8
            let rest = String(decoding: reason.utf8.dropFirst(subject.count), as: UTF8.self)
            return VisibleText.cell("rejected: " + (reason.utf8.starts(with: subject) ? "it" + rest : reason))
        }
    }
}
