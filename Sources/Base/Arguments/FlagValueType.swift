/// The type of a flag's value: how it is parsed and described.
public struct FlagValueType<Value: Sendable>: Sendable {
    /// The placeholder in help texts, such as `N`. Empty for a switch, which needs no value.
    public var placeholder: String
    /// The allowed values for error messages, such as `a number from 1 to 100`.
    public var allowed: String
    /// All allowed values for completion, if there are only a few.
    public var choices: [String]
    /// Parses a value; nil if it is not allowed.
    public var read: @Sendable (String) -> Value?

    public init(
        placeholder: String, allowed: String, choices: [String] = [], read: @escaping @Sendable (String) -> Value?
    ) {
        (self.placeholder, self.allowed, self.choices, self.read) = (placeholder, allowed, choices, read)
    }
}

extension FlagValueType where Value == Bool {
    public static let `switch` = Self(placeholder: "", allowed: "true or false") { text in
        switch text {
        case "true", "True", "TRUE", "t", "T", "1": true
        case "false", "False", "FALSE", "f", "F", "0": false
        default: nil
        }
    }
}

extension FlagValueType where Value == String {
    public static func text(_ placeholder: String) -> Self { Self(placeholder: placeholder, allowed: "a text") { $0 } }
}

extension FlagValueType where Value == [String] {
    /// A comma-separated list; an empty text is an empty list.
    public static func list(_ placeholder: String) -> Self {
        Self(placeholder: placeholder, allowed: "a comma-separated list") { $0.split(separator: ",").map(String.init) }
    }

    /// A list without the spaces that people put after commas.
    public static func names(_ placeholder: String) -> Self {
        Self(placeholder: placeholder, allowed: "a comma-separated list") { text in
            text.split(separator: ",").map { word in
                String(word.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
            }.filter { !$0.isEmpty }
        }
    }
}

extension FlagValueType where Value: FixedWidthInteger {
    public static func number(_ placeholder: String = "N", in range: ClosedRange<Value>) -> Self {
        let isOpen = range.upperBound == .max
        let allowed =
            isOpen
            ? "a number, \(range.lowerBound) or higher" : "a number from \(range.lowerBound) to \(range.upperBound)"
        return Self(placeholder: placeholder, allowed: allowed) { text in
            Value(text).flatMap { range.contains($0) ? $0 : nil }
        }
    }

    /// A time that is counted in one unit: a number of this unit, or a duration that is a whole multiple of it.
    public static func time(_ unit: TimeUnit, in range: ClosedRange<Value>) -> Self {
        let allowed = "a time from \(range.lowerBound) to \(range.upperBound) \(unit.rawValue)"
        return Self(placeholder: "TIME", allowed: allowed) { text in
            DurationText.count(text, of: unit).flatMap { Value(exactly: $0) }.flatMap { range.contains($0) ? $0 : nil }
        }
    }
}

extension FlagValueType where Value == Duration {
    public static let duration = Self(placeholder: "TIME", allowed: "a time such as 5s, 500ms or 1m30s") {
        DurationText.read($0).flatMap { $0 > .zero ? $0 : nil }
    }

    /// A duration that may be 0.
    public static let timeLimit = Self(placeholder: "TIME", allowed: "a time such as 0s, 500ms or 1m30s") {
        DurationText.read($0)
    }

    /// A duration, or a number of seconds as in etcdctl.
    public static let durationOrSeconds = Self(placeholder: "TIME", allowed: duration.allowed) { text in
        duration.read(text) ?? duration.read("\(text)s")
    }

    /// The same type, with a narrower range.
    public func limited(to range: ClosedRange<Duration>) -> Self {
        let (least, most) = (range.lowerBound == .zero ? "0s" : DurationText.exact(range.lowerBound), range.upperBound)
        return Self(placeholder: placeholder, allowed: "a time from \(least) to \(DurationText.exact(most))") { text in
            read(text).flatMap { range.contains($0) ? $0 : nil }
        }
    }
}

extension FlagValueType where Value: CaseIterable {
    /// A case of an enum, by the names that `name` returns.
    public static func choice(_ name: @escaping @Sendable (Value) -> String) -> Self {
        let choices = Value.allCases.map(name)
        let allowed = choices.dropLast().joined(separator: ", ") + " or " + (choices.last ?? "")
        return Self(placeholder: choices.joined(separator: "|"), allowed: allowed, choices: choices) { text in
            Value.allCases.first { name($0) == text }
        }
    }
}

extension FlagValueType where Value: CaseIterable & RawRepresentable, Value.RawValue == String {
    /// A case of an enum, by its raw value.
    public static func choice() -> Self { choice { $0.rawValue } }

    /// A case of an enum, by its raw value without regard to upper and lower case.
    public static func anyCase() -> Self {
        var kind = choice()
        kind.read = { text in Value.allCases.first { $0.rawValue.uppercased() == text.uppercased() } }
        return kind
    }
}

extension FlagValueType where Value == [String] {
    public static let endpoints = Self(
        placeholder: "HOST:PORT,…", allowed: "a list such as 10.0.0.1:2379,10.0.0.2:2379"
    ) {
        let endpoints = $0.split(separator: ",").map { String($0.filter { $0 != " " }) }
        return endpoints.isEmpty || endpoints.contains("") ? nil : endpoints
    }
}
