/// Splits a stream of bytes into lines.
public struct LineBuffer: Sendable {
    /// Maximum length of a line. Longer ones are returned in pieces of this length.
    public static let bytesMax = 1 << 18

    private var rest: [UInt8] = []

    public init() {}

    /// Adds bytes and returns the completed lines, without their line ends.
    public mutating func take(_ bytes: some Sequence<UInt8>) -> [String] {
        var lines: [String] = []
        for byte in bytes {
            if byte != UInt8(ascii: "\n") {
                rest.append(byte)
                guard rest.count == Self.bytesMax else { continue }
            }
            lines.append(String(decoding: rest, as: UTF8.self))
            rest.removeAll(keepingCapacity: true)
        }
        return lines
    }

    /// The text after the last line end.
    public var unfinished: String { String(decoding: rest, as: UTF8.self) }
}
