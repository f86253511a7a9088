/// A flag of a command, from which command lines are parsed and help and completion are generated.
public struct Flag<Value: Sendable>: FlagDescription {
    /// The name without dashes.
    public let name: String
    public let letter: Character?
    public let kind: FlagValueType<Value>
    /// Empty in programs whose help is not generated.
    public let summary: String
    public var aliases: [String] = []
    public var separator: String?
    public var etcdctlName: String?
    public var hasVariable = true

    public init(_ name: String, letter: Character? = nil, _ kind: FlagValueType<Value>, _ summary: String = "") {
        self.name = name
        self.letter = letter
        self.kind = kind
        self.summary = summary
    }

    public var placeholder: String { kind.placeholder }
    public var choices: [String] { kind.choices }

    /// The same flag with a further name.
    public func withAlias(_ alias: String) -> Self {
        var flag = self
        flag.aliases.append(alias)
        return flag
    }

    /// The same flag, which may be repeated to continue its comma-separated list.
    public var repeatable: Self {
        var flag = self
        flag.separator = ","
        return flag
    }
}

extension Flag where Value == Bool {
    /// A switch: a boolean flag that is true when it is given.
    public init(_ name: String, letter: Character? = nil, _ summary: String = "") {
        self.init(name, letter: letter, .switch, summary)
    }
}

extension Flag where Value == [(name: String, value: String)] {
    /// A flag that may be repeated, each time with a name, `=` and any text.
    public init(_ name: String, pairs placeholder: String, _ summary: String) {
        let kind = FlagValueType<Value>(placeholder: placeholder, allowed: placeholder) { text in
            let pairs = text.unicodeScalars.split(separator: "\0", omittingEmptySubsequences: false).map {
                $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            }
            return pairs.allSatisfy { $0.count == 2 && !$0[0].isEmpty } ? pairs.map { ($0[0], $0[1]) } : nil
        }
        self.init(name, kind, summary)
        // No argument contains it.
        separator = "\0"
    }
}

/// The properties of a flag that do not depend on the type of its value.
public protocol FlagDescription: Sendable {
    var name: String { get }
    var letter: Character? { get }
    var placeholder: String { get }
    var choices: [String] { get }
    var summary: String { get }
    /// Alternative names, without dashes.
    var aliases: [String] { get }
    /// What joins the values of a flag that may be repeated; nil for other flags.
    var separator: String? { get }
    /// The name from which etcdctl derives its environment variable; nil if there is none.
    var etcdctlName: String? { get }
    /// Whether a `HOLDFAST_…` variable sets the flag, if its program reads variables for it.
    var hasVariable: Bool { get }
}

extension FlagDescription {
    public var isSwitch: Bool { placeholder.isEmpty }

    /// All forms of the flag on a command line.
    public var spellings: [String] { (letter.map { ["-\($0)"] } ?? []) + ([name] + aliases).map { "--\($0)" } }
}

extension [any FlagDescription] {
    /// The first flag that has this form on a command line, such as `-w`.
    public func first(spelled spelling: String) -> (any FlagDescription)? { first { $0.spellings.contains(spelling) } }
}
