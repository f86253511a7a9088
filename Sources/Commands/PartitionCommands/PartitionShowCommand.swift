package import CommandCore
internal import Holdfast
internal import JSON

/// `partition show`: prints the settings of a group.
package struct PartitionShowCommand: ClientCommand {
    static let entry = CommandEntry(
        "show", ["GROUP"], "print the settings of a group, and the last decision about a plan",
        examples: [.init("partition show orders", "the names are the flags of `partition configure`")]
    ) { line throws(UsageError) in PartitionShowCommand(group: line.words[0]) }

    let group: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let table = try await context.withClient { try await $0.partitions(of: group).table() }
        var rows = try table.settings.rows
        if let decision = table.decision {
            let user = decision.user.isEmpty ? "" : " by \(decision.user)"
            let note = decision.note.isEmpty ? "" : ": \(decision.note)"
            rows.append(("last decision", "\(decision.verdict) \(String(decision.plan, radix: 16))\(user)\(note)"))
        }
        try context.show(
            Lines(rows.map { "\($0.name): \($0.value)" }), json: .object(rows.map { ($0.name, .text($0.value)) }),
            table: TextTable(["setting", "value"], rows.map { [$0.name, $0.value] }))
        return .done
    }
}

extension PartitionSettings {
    /// The settings, by the names of their flags. Empty ones are left out.
    var rows: [(name: String, value: String)] {
        let pins = pins.map { pin in
            let (first, last) = (pin.partitions.lowerBound, pin.partitions.upperBound)
            return "\(first == last ? "\(first)" : "\(first)-\(last)")=\(pin.member)"
        }
        let rows: [(name: String, value: String)] = [
            ("partitions", "\(partitions)"), ("assignor", balance == .load ? "" : "\(assignor)"),
            ("balance", balance == .load ? "load" : ""), ("split", splits ? "true" : ""),
            ("round", round.map(DurationText.exact) ?? ""), ("approval", "\(approval)"),
            ("boundaries", boundaries.map(\.description).joined(separator: ",")),
            ("moves-max", movesMax.map { "\($0)" } ?? ""), ("pause", isPaused ? "true" : ""),
            ("cordon", cordoned.joined(separator: ",")), ("drain", draining.joined(separator: ",")),
            ("pins", pins.joined(separator: ",")), ("standbys", standbys == 0 ? "" : "\(standbys)"), ("note", note),
        ]
        return rows.filter { !$0.value.isEmpty }
    }
}
