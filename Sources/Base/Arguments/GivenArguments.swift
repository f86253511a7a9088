/// A command line split into words and flags. The values of the flags are parsed when they are requested.
public struct GivenArguments: Sendable {
    /// The value of a flag as text, and its origin: the flag as it was spelled, or an environment variable.
    public struct Value: Sendable {
        public var text: String
        public var origin: String
        public var isVariable: Bool

        public init(text: String, origin: String, isVariable: Bool = false) {
            (self.text, self.origin, self.isVariable) = (text, origin, isVariable)
        }
    }

    /// The command for error messages, such as `lease grant`.
    public var command: String
    /// The positional arguments, in order.
    public var words: [String] = []
    /// The flags by their names.
    public var flags: [String: Value] = [:]

    public init(command: String = "") { self.command = command }

    /// Splits arguments in which words and flags may have any order.
    ///
    /// - Parameter wordsMax: the number of words that the command accepts.
    public init(
        _ arguments: some Sequence<String>, command: String = "", flags known: [any FlagDescription],
        wordsMax: Int = 0, syntax: FlagSyntax
    ) throws(UsageError) {
        self.command = command
        var rest = ArraySlice(arguments)
        while let argument = rest.popFirst() {
            if FlagSyntax.isFlag(argument) {
                try takeFlag(argument, from: &rest, among: known, syntax: syntax)
            } else {
                guard words.count < wordsMax else {
                    throw problem("unexpected argument \(UsageError.quoted(argument))")
                }
                words.append(argument)
            }
        }
    }

    // MARK: Splitting

    /// Adds one flag: `--limit 3`, `--limit=3`, `-w json`, `-w=json`, `-wjson`, or a switch.
    ///
    /// - Parameters:
    ///   - rest: the arguments that follow. The first one is removed if it is the flag's value.
    ///   - known: the flags of the command. If two have the same spelling, the first one counts.
    public mutating func takeFlag(
        _ argument: String, from rest: inout ArraySlice<String>, among known: [any FlagDescription], syntax: FlagSyntax
    ) throws(UsageError) {
        let (spelling, attached) = Self.parts(of: argument, known)
        guard let flag = known.first(spelled: spelling) else {
            let spellings = known.flatMap(\.spellings)
            let suggestion = Suggestion.text(for: spelling, among: spellings)
            let hint = syntax.unknownFlagHint ?? ": use \(spellings.joined(separator: ", "))"
            throw problem("unknown flag \(UsageError.quoted(spelling))\(suggestion.isEmpty ? hint : suggestion)")
        }
        guard attached == nil || !flag.isSwitch || syntax.switchesTakeValues else {
            throw problem("\(spelling) takes no value")
        }
        guard let text = attached ?? (flag.isSwitch ? "true" : rest.popFirst()),
            !text.isEmpty || syntax.acceptsEmptyValues
        else { throw problem("\(spelling) requires a value") }
        guard let before = flags.updateValue(Value(text: text, origin: spelling), forKey: flag.name) else { return }
        if let separator = flag.separator {
            flags[flag.name]?.text = before.text + separator + text
        } else if syntax.repetition == .rejected {
            throw problem("--\(flag.name) is given twice")
        }
    }

    /// The flag, and its value if both are in one argument.
    private static func parts(
        of argument: String, _ known: [any FlagDescription]
    ) -> (spelling: String, value: String?) {
        let parts = FlagSyntax.split(argument)
        let letter = String(argument.prefix(2))
        guard !argument.hasPrefix("--"), parts.spelling.count > 2, known.first(spelled: letter)?.isSwitch == false
        else { return parts }
        return (letter, String(argument.dropFirst(2)))
    }

    // MARK: Values

    /// The value of a flag; nil if it is not given.
    public func value<Parsed>(of flag: Flag<Parsed>) throws(UsageError) -> Parsed? {
        guard let given = flags[flag.name] else { return nil }
        guard let value = flag.kind.read(given.text) else {
            throw problem("\(given.origin) \(UsageError.quoted(given.text)): use \(flag.kind.allowed)")
        }
        return value
    }

    /// Whether a switch is on.
    public func has(_ flag: Flag<Bool>) throws(UsageError) -> Bool { try value(of: flag) ?? false }

    /// Whether the flag is given, with any value.
    public func contains(_ flag: any FlagDescription) -> Bool { flags[flag.name] != nil }

    public func problem(_ text: String) -> UsageError { UsageError(command, text) }

    /// Throws if more than one of these flags is given.
    public func reject(_ flags: [any FlagDescription]) throws(UsageError) {
        let given = flags.filter(contains).map { "--\($0.name)" }
        guard given.count > 1 else { return }
        throw problem("\(given.joined(separator: " and ")) cannot be used together")
    }
}

/// The rules for flags in which the programs differ.
public struct FlagSyntax: Sendable {
    /// What happens if a flag is given twice.
    public enum Repetition: Sendable {
        case rejected
        case lastValueCounts
    }

    public var repetition: Repetition
    /// Whether `--prefix=false` is valid.
    public var switchesTakeValues: Bool
    /// Whether `--data=` is valid.
    public var acceptsEmptyValues: Bool
    /// The end of the error for an unknown flag that is similar to no known one; nil for a list of the known ones.
    public var unknownFlagHint: String?

    public init(
        repetition: Repetition, switchesTakeValues: Bool = false, acceptsEmptyValues: Bool = false,
        unknownFlagHint: String? = nil
    ) {
        self.repetition = repetition
        self.switchesTakeValues = switchesTakeValues
        self.acceptsEmptyValues = acceptsEmptyValues
        self.unknownFlagHint = unknownFlagHint
    }

    /// Whether the argument is a flag. A single `-` is a word.
    public static func isFlag(_ argument: String) -> Bool { argument.hasPrefix("-") && argument != "-" }

    /// Splits `--limit=3` at the first equals sign.
    public static func split(_ argument: String) -> (spelling: String, value: String?) {
        guard let sign = argument.firstIndex(of: "=") else { return (argument, nil) }
        return (String(argument[..<sign]), String(argument[argument.index(after: sign)...]))
    }
}
