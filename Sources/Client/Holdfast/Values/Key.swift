/// A key of the store: any bytes, usually text such as `config/region`.
public struct Key: Hashable, Sendable {
    public var bytes: [UInt8]

    public init(_ bytes: [UInt8]) { self.bytes = bytes }

    public init(_ text: some StringProtocol) { bytes = Array(text.utf8) }
}

extension Key: ExpressibleByStringLiteral, ExpressibleByStringInterpolation {
    public init(stringLiteral text: String) { self.init(text) }
}

/// Keys are ordered byte by byte, as in the store.
extension Key: Comparable {
    public static func < (a: Self, b: Self) -> Bool { a.bytes.lexicographicallyPrecedes(b.bytes) }
}

extension Key: CustomStringConvertible {
    /// The bytes as text. Invalid UTF-8 is replaced.
    public var description: String { String(decoding: bytes, as: UTF8.self) }
}
