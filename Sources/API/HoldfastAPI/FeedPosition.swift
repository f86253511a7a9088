/// The position of a change feed: an ordinary key, which clients write and the leader reads before it compacts.
///
/// The value is text: the revision, and the start and the end of the feed's range in hexadecimal digits, separated by spaces.
/// ` +N` may follow for ``events``, and then ` #` with the ``cursor``. Release 0.3.0 wrote ` @` and a history ID in 16 hexadecimal digits instead.
///
/// This module is not optimised. The functions that run for each feed are compiled into their callers, which are.
public struct FeedPosition: Hashable, Sendable {
    /// The key of a feed is this prefix and its name.
    public static let prefix = Array("holdfast/feeds/".utf8)
    /// Automatic compaction keeps the history of a feed that is at most this many revisions behind.
    public static let revisionsKeptMax: Int64 = 1_000_000
    /// Automatic compaction reads the positions of this many feeds in a second.
    public static let feedsMax = 10_000

    /// The reader has processed all changes up to this revision.
    public var revision: Int64
    public var start: [UInt8]
    public var end: [UInt8]
    /// The number of events of the next revision that it has processed too, if that needs several commits.
    public var events = 0
    /// The cursor that came with the changes. Empty in positions of the first releases.
    public var cursor = ""

    public init(_ revision: Int64, start: [UInt8], end: [UInt8]) {
        self.revision = revision
        self.start = start
        self.end = end
    }

    /// Nil if the value is not a position.
    public init?(decoding value: [UInt8]) {
        let owner = Self.owner(in: value)
        let parts = value.dropLast(owner.isEmpty ? 0 : owner.count + 1)
            .split(separator: UInt8(ascii: " "), maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count >= 3, let revision = Self.revision(in: value),
            let start = Self.bytes(parts[1]), let end = Self.bytes(parts[2])
        else { return nil }
        self.init(revision, start: start, end: end)
        if !owner.isEmpty {
            let text = String(decoding: owner.dropFirst(), as: UTF8.self)
            cursor = owner.first == UInt8(ascii: "#") ? text : "\(String(Self.history(in: value), radix: 16))-0-0"
        }
        guard parts.count == 4 else { return }
        guard parts[3].first == UInt8(ascii: "+"), let count = Int(String(decoding: parts[3], as: UTF8.self)), count > 0
        else {
            return nil
        }
        events = count
    }

    /// The last 32 bits of the ID of the position's history; 0 if it names none. Reads only the end of the value.
    @_alwaysEmitIntoClient
    public static func history(in value: [UInt8]) -> UInt32 {
        let digits = owner(in: value).dropFirst().prefix { $0 != UInt8(ascii: "-") }
        return UInt32(truncatingIfNeeded: UInt64(String(decoding: digits, as: UTF8.self), radix: 16) ?? 0)
    }

    /// The last word, if it is a cursor or a history ID.
    @_alwaysEmitIntoClient
    static func owner(in value: [UInt8]) -> ArraySlice<UInt8> {
        guard let space = value.suffix(128).lastIndex(of: UInt8(ascii: " ")), case let word = value[(space + 1)...],
            word.first == UInt8(ascii: "#") || word.first == UInt8(ascii: "@")
        else { return [] }
        return word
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
        let owner = cursor.isEmpty ? "" : " #\(cursor)"
        return Array("\(revision) \(digits(start)) \(digits(end))\(part)\(owner)".utf8)
    }

    private static func bytes(_ digits: ArraySlice<UInt8>) -> [UInt8]? {
        let values = digits.compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
        guard values.count == digits.count, values.count.isMultiple(of: 2) else { return nil }
        return stride(from: 0, to: values.count, by: 2).map { UInt8(values[$0] << 4 | values[$0 + 1]) }
    }
}
