/// Appends JSON to a byte array.
extension [UInt8] {
    /// Appends a literal that is already JSON.
    public mutating func appendJSON(_ literal: StaticString) {
        append(contentsOf: UnsafeBufferPointer(start: literal.utf8Start, count: literal.utf8CodeUnitCount))
    }

    /// Appends a quoted string with all escapes that JSON requires (RFC 8259 §7).
    public mutating func appendJSONString(_ text: String) {
        append(UInt8(ascii: "\""))
        var text = text
        text.withUTF8 { bytes in
            var rest = bytes[...]
            while let place = rest.firstIndex(where: { $0 < 0x20 || $0 == 0x22 || $0 == 0x5C }) {
                append(contentsOf: UnsafeBufferPointer(rebasing: rest[..<place]))
                appendEscape(of: rest[place])
                rest = rest[(place + 1)...]
            }
            append(contentsOf: UnsafeBufferPointer(rebasing: rest))
        }
        append(UInt8(ascii: "\""))
    }

    public mutating func appendJSONNumber(_ number: some BinaryInteger) {
        append(contentsOf: String(number).utf8)
    }

    private mutating func appendEscape(of byte: UInt8) {
        append(UInt8(ascii: "\\"))
        switch byte {
        case 0x0A: appendJSON("n")
        case 0x0D: appendJSON("r")
        case 0x09: appendJSON("t")
        case 0x00..<0x20:
            appendJSON("u00")
            append(Self.hexDigit(byte >> 4))
            append(Self.hexDigit(byte & 15))
        default: append(byte)
        }
    }

    private static func hexDigit(_ value: UInt8) -> UInt8 { value < 10 ? 0x30 + value : 0x61 + value - 10 }
}
