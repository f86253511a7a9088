/// The position of a change feed: an ordinary key, which clients write and the leader reads before it compacts.
///
/// The value is text: the revision, and the start and the end of the feed's range in hexadecimal digits, separated by spaces.
///
/// This module is not optimised. The functions that run for each feed are compiled into their callers, which are.
public struct FeedPosition: Hashable, Sendable {
    /// The key of a feed is this prefix and its name.
    public static let prefix = Array("holdfast/feeds/".utf8)
    /// Automatic compaction keeps the history of a feed that is at most this many revisions behind.
    public static let revisionsKeptMax: Int64 = 1_000_000
    /// It reads the positions of this many feeds in a second.
    public static let feedsMax = 10_000

    /// The reader has processed all changes up to this revision.
    public var revision: Int64
    public var start: [UInt8]
    public var end: [UInt8]

    public init(_ revision: Int64, start: [UInt8], end: [UInt8]) {
        self.revision = revision
        self.start = start
        self.end = end
    }

    /// Nil if the value is not a position.
    @_alwaysEmitIntoClient
    public init?(decoding value: [UInt8]) {
        let parts = value.split(separator: UInt8(ascii: " "), maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, let revision = Self.revision(in: value),
            let start = Self.bytes(parts[1]), let end = Self.bytes(parts[2])
        else { return nil }
        self.init(revision, start: start, end: end)
    }

    /// Reads only the start of the value, so that a long one costs the leader no time.
    @_alwaysEmitIntoClient
    public static func revision(in value: [UInt8]) -> Int64? {
        let digits = value.prefix(20).prefix { $0 != UInt8(ascii: " ") }
        return Int64(String(decoding: digits, as: UTF8.self)).flatMap { (1..<Int64.max).contains($0) ? $0 : nil }
    }

    public func encoded() -> [UInt8] {
        func digits(_ bytes: [UInt8]) -> String { bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }
        return Array("\(revision) \(digits(start)) \(digits(end))".utf8)
    }

    @_alwaysEmitIntoClient
    static func bytes(_ digits: ArraySlice<UInt8>) -> [UInt8]? {
        let values = digits.compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
        guard values.count == digits.count, values.count.isMultiple(of: 2) else { return nil }
        return stride(from: 0, to: values.count, by: 2).map { UInt8(values[$0] << 4 | values[$0 + 1]) }
    }
}
