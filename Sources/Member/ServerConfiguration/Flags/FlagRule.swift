internal import Arguments

/// How a flag is handled.
struct FlagRule: Hashable, Sendable {
    /// The type of the flag's value. Only a boolean value may be left out, and then means true.
    enum Shape: Hashable, Sendable {
        case text
        case integer
        case boolean
        case duration
        /// A time that etcd takes as a number of this unit. A duration is accepted too.
        case time(TimeUnit)
    }

    enum Treatment: Hashable, Sendable {
        /// Changes what the member does.
        case supported(SupportedFlag)
        /// Any well-formed value is accepted. A log line explains why it has no effect.
        case withoutMeaning(String)
        /// These values describe what the member does anyway. Others are accepted with a warning that they have no effect.
        case fixed([String], String)
        /// The same, but others are rejected, because ignoring them would be less safe than what was asked for.
        case only([String], String)
    }

    var name: String
    var shape: Shape
    var treatment: Treatment

    init(_ flag: SupportedFlag, _ shape: Shape = .text) {
        name = flag.rawValue
        self.shape = shape
        treatment = .supported(flag)
    }

    /// An older name of a flag.
    init(_ name: String, _ shape: Shape, sameAs flag: SupportedFlag) {
        self.name = name
        self.shape = shape
        treatment = .supported(flag)
    }

    init(_ name: String, _ shape: Shape, meaningless reason: String) {
        self.name = name
        self.shape = shape
        treatment = .withoutMeaning(reason)
    }

    init(_ name: String, _ shape: Shape, only values: String..., because reason: String) {
        self.name = name
        self.shape = shape
        treatment = .only(values, reason)
    }

    init(_ name: String, _ shape: Shape, always values: String..., because reason: String) {
        self.name = name
        self.shape = shape
        treatment = .fixed(values, reason)
    }

    /// The name of the setting: the same for the older and the newer name of a flag.
    var setting: String {
        if case .supported(let flag) = treatment { flag.rawValue } else { name }
    }

    /// The name of the type in error messages.
    var shapeText: String {
        switch shape {
        case .text: "a value"
        case .integer: "an integer"
        case .boolean: "true or false"
        case .duration: "a duration such as 100ms, 5s or 1h30m"
        case .time(let unit): "whole \(unit.rawValue), as a number or as a duration such as 5s"
        }
    }

    /// The value as an integer, which for a time is in the flag's unit.
    func integer(_ value: String) -> Int64? {
        if case .time(let unit) = shape { DurationText.count(value, of: unit) } else { SettingsText.readInteger(value) }
    }

    /// Whether `value` has the flag's type.
    func accepts(_ value: String) -> Bool {
        switch shape {
        case .text: true
        case .integer, .time: integer(value) != nil
        case .boolean: SettingsText.readBool(value) != nil
        case .duration: DurationText.nanoseconds(value) != nil
        }
    }

    /// Whether two well-formed values of the flag mean the same.
    func areEqual(_ one: String, _ other: String) -> Bool {
        switch shape {
        case .text: one == other
        case .integer, .time: integer(one) == integer(other)
        case .boolean: SettingsText.readBool(one) == SettingsText.readBool(other)
        case .duration: DurationText.nanoseconds(one) == DurationText.nanoseconds(other)
        }
    }
}

extension FlagRule {
    /// Whether an empty variable or key counts as given. A template that lacks the public key must not lead to plain backups.
    var keepsEmptyValue: Bool { name == SupportedFlag.backupRecipient.rawValue }
}
