/// A flag with its value, and how the user wrote it.
public struct GivenFlag: Hashable, Sendable {
    var rule: FlagRule
    public var value: String
    /// The start of a message about the flag: `--name`, `HOLDFAST_NAME`, `ETCD_NAME`, or a file with line and key.
    public var subject: String
    /// Whether it is a flag of the command line.
    var isArgument = false

    /// Merges flags from several sources, the one with the highest precedence first.
    static func merge(_ places: [[GivenFlag]], _ notes: inout [SettingsNote]) throws(SettingsError) -> [GivenFlag] {
        var counted: [GivenFlag] = []
        for place in places {
            let stronger = counted
            for flag in place {
                if let winner = stronger.last(where: { $0.rule.setting == flag.rule.setting }) {
                    try flag.giveWay(to: winner, &notes)
                } else {
                    counted.append(flag)
                }
            }
        }
        return counted
    }

    /// Drops this flag, because another source gives the same setting.
    func giveWay(to winner: GivenFlag, _ notes: inout [SettingsNote]) throws(SettingsError) {
        if isArgument { try checkShape() }
        guard !rule.areEqual(winner.value, value) else { return }
        try drop(
            because: "\(winner.subject) has a different value and takes precedence", wayOut: "remove one of the two",
            &notes)
    }

    /// The member does not follow this flag. That is an error if it asks for a protection, or names a place on the command line.
    ///
    /// Service files and images set places in variables, for others to override.
    func drop(because reason: String, wayOut: String, _ notes: inout [SettingsNote]) throws(SettingsError) {
        let isNeeded =
            switch rule.stake {
            case .tuning: false
            case .place: isArgument && !value.isEmpty
            case .protection: rule.isRequest(value)
            }
        guard !isNeeded else { throw SettingsError(subject, "would have no effect: \(reason); \(wayOut)") }
        notes.append(SettingsNote(.warning, "\(subject) is ignored: \(reason)"))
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
