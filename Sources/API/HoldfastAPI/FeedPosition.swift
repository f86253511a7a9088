/// The position of a change feed: an ordinary key, which clients write and the leader reads before it compacts.
///
/// The value is text: the revision, and the start and the end of the feed's range in hexadecimal digits, separated by spaces.
/// ` +N` may follow for ``events``, and then ` @` with 16 hexadecimal digits for ``history``.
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
    /// The number of events of the next revision that it has processed too, if that needs several commits.
    public var events = 0
    /// The history to which the revision belongs. 0 in positions of earlier releases.
    public var history: UInt64 = 0

    public init(_ revision: Int64, start: [UInt8], end: [UInt8]) {
        self.revision = revision
        self.start = start
        self.end = end
    }

    /// Nil if the value is not a position.
    public init?(decoding value: [UInt8]) {
        let history = Self.history(in: value)
        let parts = value.dropLast(history == 0 ? 0 : 18)
            .split(separator: UInt8(ascii: " "), maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count >= 3, let revision = Self.revision(in: value),
            let start = Self.bytes(parts[1]), let end = Self.bytes(parts[2])
        else { return nil }
        self.init(revision, start: start, end: end)
        self.history = history
        guard parts.count == 4 else { return }
        guard parts[3].first == UInt8(ascii: "+"), let count = Int(String(decoding: parts[3], as: UTF8.self)), count > 0
        else {
            return nil
        }
        events = count
    }

    /// Reads only the end of the value.
    @_alwaysEmitIntoClient
    public static func history(in value: [UInt8]) -> UInt64 {
        guard value.count > 18, value.suffix(18).starts(with: " @".utf8) else { return 0 }
        return UInt64(String(decoding: value.suffix(16), as: UTF8.self), radix: 16) ?? 0
    }

    /// Reads only the start of the value, so that a long one costs the leader no time.
    @_alwaysEmitIntoClient
    public static func revision(in value: [UInt8]) -> Int64? {
        let digits = value.prefix(20).prefix { $0 != UInt8(ascii: " ") }
        guard value.dropFirst(digits.count).first == UInt8(ascii: " ") else { return nil }
        return Int64(String(decoding: digits, as: UTF8.self)).flatMap { (1..<Int64.max).contains($0) ? $0 : nil }
    }

    public func encoded() -> [UInt8] {
        func digits(_ bytes: [UInt8]) -> String { bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }
        let part = events == 0 ? "" : " +\(events)"
        let owner = history == 0 ? "" : " @\(digits(withUnsafeBytes(of: history.bigEndian, Array.init)))"
        return Array("\(revision) \(digits(start)) \(digits(end))\(part)\(owner)".utf8)
    }

    private static func bytes(_ digits: ArraySlice<UInt8>) -> [UInt8]? {
        let values = digits.compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
        guard values.count == digits.count, values.count.isMultiple(of: 2) else { return nil }
        return stride(from: 0, to: values.count, by: 2).map { UInt8(values[$0] << 4 | values[$0 + 1]) }
    }
}
