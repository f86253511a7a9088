/// A JSON error: the reason and the position.
public struct JSONError: Error, Hashable, Sendable {
    public enum Reason: Hashable, Sendable {
        /// The text ends within a value.
        case endOfText
        /// A byte that the grammar does not allow here.
        case unexpectedByte
        /// A number that violates the grammar (RFC 8259 §6).
        case malformedNumber
        /// A control character, an invalid escape, or invalid UTF-8 within a string.
        case malformedString
        /// Objects and arrays are nested too deeply.
        case tooDeep
        /// A well-formed value that the caller cannot use here; the text is the caller's.
        case unsuitable(String)
    }

    public let reason: Reason
    /// The position in the text, in bytes.
    public let offset: Int

    public init(_ reason: Reason, at offset: Int) {
        self.reason = reason
        self.offset = offset
    }
}

extension JSONError: CustomStringConvertible {
    public var description: String {
        switch reason {
        case .endOfText: "the JSON text ends too early, at byte \(offset)"
        case .unexpectedByte: "unexpected character at byte \(offset) of the JSON text"
        case .malformedNumber: "malformed number at byte \(offset) of the JSON text"
        case .malformedString: "malformed string at byte \(offset) of the JSON text"
        case .tooDeep: "the JSON text is nested too deep at byte \(offset)"
        case .unsuitable(let text): text
        }
    }
}
