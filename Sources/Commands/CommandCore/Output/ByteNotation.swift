internal import Bytes
internal import JSON

/// The notation of keys and values on the command line and in output.
package enum ByteNotation: String, Hashable, Sendable {
    case text
    case hex = "hexadecimal"
    case base64
    /// Text that is safe for terminals; see ``VisibleText``. Only for output.
    case visible
    /// Each byte as `\x61`, which is etcdctl's meaning of `--hex`. Only for output.
    case escapes

    /// Nil if the text is invalid in this notation.
    package func read(_ text: String) -> [UInt8]? {
        switch self {
        case .text, .visible, .escapes: Array(text.utf8)
        case .base64: Base64.standard.decode(Array(text.utf8))
        case .hex: Self.readHex(Array(text.utf8))
        }
    }

    /// Formats a value, or any other arbitrary bytes.
    package func write(_ bytes: [UInt8]) -> [UInt8] {
        switch self {
        case .text: return bytes
        case .visible: return VisibleText.value(bytes)
        case .escapes: return bytes.flatMap(Escapes.byte)
        case .hex: return bytes.flatMap { [Self.digits[Int($0 >> 4)], Self.digits[Int($0 & 15)]] }
        case .base64:
            var text: [UInt8] = []
            bytes.withUnsafeBytes { Base64.standard.append($0, to: &text) }
            return text
        }
    }

    package func writeKey(_ bytes: [UInt8]) -> [UInt8] { self == .visible ? VisibleText.key(bytes) : write(bytes) }

    private static let digits = Array("0123456789abcdef".utf8)

    private static func readHex(_ digits: [UInt8]) -> [UInt8]? {
        guard digits.count.isMultiple(of: 2) else { return nil }
        var bytes: [UInt8] = []
        for at in stride(from: 0, to: digits.count, by: 2) {
            guard let high = Character(Unicode.Scalar(digits[at])).hexDigitValue,
                let low = Character(Unicode.Scalar(digits[at + 1])).hexDigitValue
            else { return nil }
            bytes.append(UInt8(high << 4 | low))
        }
        return bytes
    }
}
