/// Makes values longer, so that a run fills log segments, and checks whether they are intact when they are read.
///
/// The padding repeats the value, so bytes from another write are detected.
public struct ValuePadding: Hashable, Sendable {
    private static let separator = UInt8(ascii: ".")

    /// The minimum length of a padded value in bytes; 0 disables padding.
    public let bytes: Int

    public init(bytes: Int) { self.bytes = bytes }

    public func padded(_ value: String) -> [UInt8] {
        let text = Array(value.utf8)
        guard bytes > text.count, !text.isEmpty else { return text }
        var padded: [UInt8] = []
        padded.reserveCapacity(bytes + text.count)
        padded += text
        while padded.count < bytes {
            padded.append(Self.separator)
            padded += text
        }
        return padded
    }

    /// Returns the original value. If the padding is wrong, returns a text that no client ever wrote.
    public func value(of stored: [UInt8]) -> String {
        guard bytes > 0 else { return String(decoding: stored, as: UTF8.self) }
        let text = String(decoding: stored.prefix { $0 != Self.separator }, as: UTF8.self)
        guard padded(text) == stored else {
            return "\(text.prefix(64)), corrupt padding: \(stored.count) bytes"
        }
        return text
    }
}
