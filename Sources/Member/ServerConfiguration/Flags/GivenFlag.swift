/// A flag with its value, and how the user wrote it.
public struct GivenFlag: Hashable, Sendable {
    var rule: FlagRule
    public var value: String
    /// The start of a message about the flag: `--name`, `HOLDFAST_NAME`, `ETCD_NAME`, or a file with line and key.
    public var subject: String

    /// Merges flags from several sources, the one with the highest precedence first. If two sources differ, a note names both.
    static func merge(_ places: [[GivenFlag]], _ notes: inout [SettingsNote]) -> [GivenFlag] {
        var counted: [GivenFlag] = []
        for place in places {
            let stronger = counted
            for flag in place {
                guard let winner = stronger.last(where: { $0.rule.setting == flag.rule.setting }) else {
                    counted.append(flag)
                    continue
                }
                if !flag.rule.areEqual(winner.value, flag.value) {
                    notes.append(
                        SettingsNote(
                            .warning,
                            "\(flag.subject) is ignored: \(winner.subject) has a different value and takes precedence"))
                }
            }
        }
        return counted
    }

    func checkShape() throws(SettingsError) {
        guard rule.accepts(value) else { throw SettingsError(subject, "needs \(rule.shapeText)") }
    }

    /// Handles the flag as the table defines.
    func apply(to values: inout FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        try checkShape()
        switch rule.treatment {
        case .supported(let supported):
            // As in etcd, an empty text selects the default.
            if !value.isEmpty || supported.hasEmptyValue { values.set(supported, self) }
        case .fixed(let usual, let reason):
            guard !usual.contains(where: { rule.areEqual($0, value) }) else { return }
            notes.append(SettingsNote(.warning, "\(subject) has no effect: \(reason)"))
        case .withoutMeaning(let reason):
            notes.append(SettingsNote(.information, "\(subject) is ignored: \(reason)"))
        case .only(let allowed, let reason):
            guard allowed.contains(where: { rule.areEqual($0, value) }) else {
                // The message does not repeat the value, which may be a password.
                let spelled = allowed.map { $0.isEmpty ? "\"\"" : $0 }.joined(separator: " or ")
                throw SettingsError(
                    subject, allowed == [""] ? "not supported: \(reason)" : "only \(spelled) is supported: \(reason)")
            }
        }
    }
}
