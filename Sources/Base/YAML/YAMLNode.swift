/// A value of a YAML document, with the line on which it begins.
public struct YAMLNode: Hashable, Sendable {
    public enum Content: Hashable, Sendable {
        case scalar(YAMLScalar)
        case list([YAMLNode])
        /// The entries in the order of the document. Duplicate keys are kept; the caller decides how to handle them.
        case map([YAMLEntry])
    }

    /// Counted from 1.
    public var line: Int
    public var content: Content

    public init(line: Int, _ content: Content) {
        self.line = line
        self.content = content
    }
}

/// A key of a map and its value.
public struct YAMLEntry: Hashable, Sendable {
    /// Counted from 1.
    public var line: Int
    public var key: String
    public var value: YAMLNode

    public init(line: Int, key: String, value: YAMLNode) {
        self.line = line
        self.key = key
        self.value = value
    }
}

/// A string, number, boolean or null, as written in the document.
public struct YAMLScalar: Hashable, Sendable {
    public enum Style: Hashable, Sendable {
        /// Without quotes: a string, number, boolean or null.
        case plain
        /// In quotes, or a block scalar that begins with `|` or `>`: always a string.
        case text
    }

    public var text: String
    public var style: Style

    public init(_ text: String, _ style: Style = .plain) {
        self.text = text
        self.style = style
    }

    public var isNull: Bool { style == .plain && ["", "~", "null", "Null", "NULL"].contains(text) }

    /// The value as a boolean, in any spelling of YAML 1.1, which Go's parser also accepts.
    public var boolean: Bool? {
        switch text {
        case "true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON": true
        case "false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF": false
        default: nil
        }
    }

    /// The value as an integer, in any YAML notation with a single meaning: decimal, `0x1F`, `0o17`, `0b1`, with `_` between digits.
    ///
    /// Nil for a leading zero: YAML 1.1 reads `010` as 8, YAML 1.2 as 10.
    public var integer: Int64? {
        guard text.utf8.count <= 80 else { return nil }
        var digits = text.utf8.filter { $0 != UInt8(ascii: "_") }[...]
        let isNegative = digits.first == UInt8(ascii: "-")
        if isNegative || digits.first == UInt8(ascii: "+") { digits.removeFirst() }
        var radix = 10
        if digits.first == UInt8(ascii: "0"), digits.count > 1 {
            switch digits.dropFirst().first {
            case UInt8(ascii: "x"), UInt8(ascii: "X"): radix = 16
            case UInt8(ascii: "o"), UInt8(ascii: "O"): radix = 8
            case UInt8(ascii: "b"), UInt8(ascii: "B"): radix = 2
            default: return nil
            }
            digits = digits.dropFirst(2)
        }
        // Rejects a second sign, which `Int64` would accept.
        guard let first = digits.first, first != UInt8(ascii: "-"), first != UInt8(ascii: "+") else { return nil }
        return Int64((isNegative ? "-" : "") + String(decoding: digits, as: UTF8.self), radix: radix)
    }

    /// The same, or a number such as `4.294967296e+09` or `5.0` that has no fraction. Templates write large integers that way.
    public var wholeNumber: Int64? {
        if let integer { return integer }
        guard text.utf8.count <= 80, text.utf8.contains(where: ".eE".utf8.contains),
            text.utf8.allSatisfy("0123456789+-.eE".utf8.contains)
        else { return nil }
        return Double(text).flatMap { Int64(exactly: $0) }
    }
}
