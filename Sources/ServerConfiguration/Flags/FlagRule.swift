/// How a flag is handled.
struct FlagRule: Hashable, Sendable {
    /// The type of the flag's value. Only a boolean value may be left out, and then means true.
    enum Shape: Hashable, Sendable {
        case text
        case integer
        case boolean
        case duration
    }

    enum Treatment: Hashable, Sendable {
        /// Changes what the member does.
        case supported(SupportedFlag)
        /// Any well-formed value is accepted. A log line explains why it has no effect.
        case withoutMeaning(String)
        /// Only values that describe what the member does anyway are accepted, without a log line. Others are rejected.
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
        }
    }

    /// Whether `value` has the flag's type.
    func accepts(_ value: String) -> Bool {
        switch shape {
        case .text: true
        case .integer: SettingsText.readInteger(value) != nil
        case .boolean: SettingsText.readBool(value) != nil
        case .duration: SettingsText.readDuration(value) != nil
        }
    }

    /// Whether two well-formed values of the flag mean the same.
    func areEqual(_ one: String, _ other: String) -> Bool {
        switch shape {
        case .text: one == other
        case .integer: SettingsText.readInteger(one) == SettingsText.readInteger(other)
        case .boolean: SettingsText.readBool(one) == SettingsText.readBool(other)
        case .duration: SettingsText.readDuration(one) == SettingsText.readDuration(other)
        }
    }
}
