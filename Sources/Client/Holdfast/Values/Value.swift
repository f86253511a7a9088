/// The value of a key, or the content of a message: any bytes.
public struct Value: Hashable, Sendable {
    public var bytes: [UInt8]

    public init(_ bytes: [UInt8]) { self.bytes = bytes }

    public init(_ text: some StringProtocol) { bytes = Array(text.utf8) }

    /// The bytes as text; nil if they are not valid UTF-8.
    public var text: String? { String(validating: bytes, as: UTF8.self) }
}

extension Value: ExpressibleByStringLiteral, ExpressibleByStringInterpolation {
    public init(stringLiteral text: String) { self.init(text) }
}

extension Value: CustomStringConvertible {
    /// The bytes as text. Invalid UTF-8 is replaced.
    public var description: String { String(decoding: bytes, as: UTF8.self) }
}
