/// Parses a JSON text (RFC 8259) value by value. Total: every byte sequence gives values or a ``JSONError``.
///
/// A pull parser that builds no tree: the caller finds the type of the next value with ``peek()`` and reads it with the matching
/// method, or skips it with ``skipValue()``. So only the values that the caller reads take memory. Several values may follow each
/// other, with or without white space between them; ``isAtEnd`` is true after the last one.
///
/// The reader borrows memory: use it inside the `withUnsafeBytes` scope that made its buffer, never outside.
public struct JSONReader: ~Copyable {
    public enum Kind: Hashable, Sendable {
        case object, array, string, number, bool, null
    }

    let bytes: UnsafeRawBufferPointer
    var position = 0
    /// For each open object or array: whether no element of it has been read yet.
    private var isFresh: [Bool] = []
    private let depthMax: Int

    /// - Parameter depthMax: the maximum nesting depth of objects and arrays; more is ``JSONError/Reason/tooDeep``.
    public init(_ bytes: UnsafeRawBufferPointer, depthMax: Int = 128) {
        self.bytes = bytes
        self.depthMax = depthMax
    }

    /// The current position in the text, in bytes.
    public var offset: Int { position }

    /// Whether only white space is left.
    public var isAtEnd: Bool {
        mutating get {
            skipSpace()
            return position == bytes.count
        }
    }

    /// The type of the next value.
    public mutating func peek() throws(JSONError) -> Kind {
        switch try nextByte() {
        case UInt8(ascii: "{"): return .object
        case UInt8(ascii: "["): return .array
        case UInt8(ascii: "\""): return .string
        case UInt8(ascii: "-"), 0x30...0x39: return .number
        case UInt8(ascii: "t"), UInt8(ascii: "f"): return .bool
        case UInt8(ascii: "n"): return .null
        default: throw unexpected
        }
    }

    // MARK: Objects and arrays

    public mutating func beginObject() throws(JSONError) { try begin(UInt8(ascii: "{")) }

    /// The next name in the innermost open object, or nil at the object's end. The caller must then read or skip the name's value.
    public mutating func nextName() throws(JSONError) -> String? {
        guard try advance(to: UInt8(ascii: "}")) else { return nil }
        guard try nextByte() == UInt8(ascii: "\"") else { throw unexpected }
        let name = try readString()
        guard try nextByte() == UInt8(ascii: ":") else { throw unexpected }
        position += 1
        return name
    }

    public mutating func beginArray() throws(JSONError) { try begin(UInt8(ascii: "[")) }

    /// Whether the innermost open array has another element. If so, the caller must read or skip it.
    public mutating func nextElement() throws(JSONError) -> Bool { try advance(to: UInt8(ascii: "]")) }

    private mutating func begin(_ bracket: UInt8) throws(JSONError) {
        guard try nextByte() == bracket else { throw unexpected }
        guard isFresh.count < depthMax else { throw JSONError(.tooDeep, at: position) }
        position += 1
        isFresh.append(true)
    }

    /// Moves past the comma before the next element, or past the closing bracket; returns false for the latter.
    private mutating func advance(to end: UInt8) throws(JSONError) -> Bool {
        guard let fresh = isFresh.last else { throw unexpected }
        let byte = try nextByte()
        if byte == end {
            position += 1
            isFresh.removeLast()
            return false
        }
        if fresh {
            isFresh[isFresh.count - 1] = false
            return true
        }
        guard byte == UInt8(ascii: ",") else { throw unexpected }
        position += 1
        return true
    }

    // MARK: Literals

    public mutating func readBool() throws(JSONError) -> Bool {
        if try nextByte() == UInt8(ascii: "t") {
            try take("true")
            return true
        }
        try take("false")
        return false
    }

    public mutating func readNull() throws(JSONError) {
        _ = try nextByte()
        try take("null")
    }

    /// Skips the next value of any type, and checks its syntax.
    public mutating func skipValue() throws(JSONError) {
        switch try peek() {
        case .object:
            try beginObject()
            while try nextName() != nil { try skipValue() }
        case .array:
            try beginArray()
            while try nextElement() { try skipValue() }
        case .string: _ = try readString()
        case .number: _ = try takeNumber()
        case .bool: _ = try readBool()
        case .null: try readNull()
        }
    }

    // MARK: Bytes

    mutating func skipSpace() {
        while position < bytes.count {
            switch bytes[position] {
            case 0x20, 0x09, 0x0A, 0x0D: position += 1
            default: return
            }
        }
    }

    /// The next byte that is not white space, without consuming it.
    mutating func nextByte() throws(JSONError) -> UInt8 {
        skipSpace()
        guard position < bytes.count else { throw JSONError(.endOfText, at: position) }
        return bytes[position]
    }

    var unexpected: JSONError { JSONError(.unexpectedByte, at: position) }

    private mutating func take(_ literal: StaticString) throws(JSONError) {
        for offset in 0..<literal.utf8CodeUnitCount {
            guard position < bytes.count else { throw JSONError(.endOfText, at: position) }
            guard bytes[position] == literal.utf8Start[offset] else { throw unexpected }
            position += 1
        }
    }
}

extension JSONReader {
    /// Reads a number as an integer; nil when it is not an integer or does not fit (RFC 8259 §6).
    public mutating func readInteger() throws(JSONError) -> JSONInteger? {
        JSONInteger(try takeNumber())
    }

    /// Reads the text of a number.
    mutating func takeNumber() throws(JSONError) -> UnsafeRawBufferPointer {
        _ = try nextByte()
        let start = position
        if bytes[position] == UInt8(ascii: "-") { position += 1 }
        let first = position
        guard takeDigits() else { throw JSONError(.malformedNumber, at: start) }
        // No digit may follow a leading zero.
        if bytes[first] == 0x30, position - first > 1 { throw JSONError(.malformedNumber, at: start) }
        if position < bytes.count, bytes[position] == UInt8(ascii: ".") {
            position += 1
            guard takeDigits() else { throw JSONError(.malformedNumber, at: start) }
        }
        if position < bytes.count, bytes[position] | 0x20 == UInt8(ascii: "e") {
            position += 1
            if position < bytes.count, bytes[position] == UInt8(ascii: "+") || bytes[position] == UInt8(ascii: "-") {
                position += 1
            }
            guard takeDigits() else { throw JSONError(.malformedNumber, at: start) }
        }
        return UnsafeRawBufferPointer(rebasing: bytes[start..<position])
    }

    /// Skips digits; returns whether there was at least one.
    private mutating func takeDigits() -> Bool {
        let start = position
        while position < bytes.count, (0x30...0x39).contains(bytes[position]) { position += 1 }
        return position > start
    }
}
