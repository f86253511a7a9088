#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI

/// How far a relay has come: the value of its key in the destination, as words such as `next=17`.
struct RelayPosition: Equatable, Sendable {
    /// In place of a topic, for a relay that runs a function. No topic of a client can have this name.
    static let function = "$function"

    /// The name of the source topic, escaped.
    private var topic: String
    /// The name of the topic into which it copies, escaped. Empty until a relay has run.
    private var target = ""
    /// The initial offset of that topic, which changes if it is deleted and created again; nil if it is not known.
    private var targetStart: Int64?
    /// The ID of the source's history; 0 if it has none.
    private var history: UInt64 = 0
    /// The source's data ID, which its restores keep; 0 if it has none.
    var dataID: UInt64 = 0
    /// A state of the source that has all messages before ``next``.
    var bookmark = ""
    /// The offset of the first message that has not taken effect.
    private(set) var next: Int64
    /// A hash of the message before ``next``; nil if the relay has not applied that.
    private var lastHash: UInt64?
    /// A revision at which the source had all messages before ``next``; nil if an older version has stored the position.
    private var revision: Int64?
    /// All messages from this offset up to ``next`` have taken effect.
    private(set) var since: Int64
    /// The messages that took effect before the last gap or reset.
    private(set) var earlier: Range<Int64>?
    /// The first offset that was missing in the source. Any from there up to ``since`` may not have taken effect.
    private(set) var gapStart: Int64?
    /// The end of the source topic at the last reset. A gap before it is from a restore that was known then.
    private var knownEnd: Int64
    /// For a new relay, and after a reset to the oldest message, which the next publish may delete. The first message that takes effect ends it.
    var startsAtOldest = false
    /// The source's revision at the last reset, if that has accepted the copies of an opposite relay up to there.
    var resetRevision: Int64?
    /// The destination's history at that reset; 0 without one.
    var resetHistory: UInt64 = 0
    /// The destination's revision of the last copy, if a reset has written the position since then.
    var lastCopyRevision: Int64?
    /// For one that a reset has made up for a relay that had lost its position. The next run checks it as it would a missing one.
    var isAssumed = false

    init(at offset: Int64, of status: TopicStatus, history: UInt64, after old: RelayPosition? = nil) {
        (topic, target, self.history) = (Self.escaped(status.name), old?.target ?? "", history)
        (next, knownEnd, dataID) = (offset, status.nextOffset, old?.dataID ?? 0)
        (targetStart, lastCopyRevision) = (old?.targetStart, old?.lastCopyRevision)
        since = old.flatMap { $0.next == offset ? $0.since : nil } ?? offset
        lastHash = old?.next == offset ? old?.lastHash : nil
        revision = old?.next == offset ? old?.revision : nil
        // Later offsets are not compared with the source any more, which may lose them and use them again.
        let applied: Range<Int64>? = old.flatMap { $0.next == offset ? $0.earlier : $0.lastApplied }
        earlier = applied.flatMap { $0.lowerBound < offset ? $0.clamped(to: 0..<offset) : nil }
        gapStart = old.flatMap {
            $0.next == offset
                ? $0.gapStart : $0.next < offset ? $0.gapStart ?? (offset == status.firstOffset ? $0.next : nil) : nil
        }
    }

    /// Nil for a value that no relay has written.
    init?(_ value: Value) {
        let words = value.description.split(whereSeparator: \.isWhitespace)
        func field(_ name: String) -> String? {
            words.first { $0.hasPrefix("\(name)=") }.map { String($0.dropFirst(name.count + 1)) }
        }
        func offset(_ name: String) -> Int64? { field(name).flatMap { Int64($0) }.flatMap { $0 > 0 ? $0 : nil } }
        guard let topic = field("topic"), let target = field("into"), let next = offset("next"),
            let since = offset("since"), let knownEnd = offset("known-end"),
            let history = field("history").flatMap({ UInt64($0, radix: 16) })
        else { return nil }
        (self.topic, self.target, self.history) = (topic, target, history)
        (self.next, self.since, self.knownEnd) = (next, since, knownEnd)
        (gapStart, startsAtOldest) = (offset("gap"), field("start") == "oldest")
        if let start = offset("earlier-since"), let end = offset("earlier-next"), start < end { earlier = start..<end }
        dataID = field("data").flatMap { UInt64($0, radix: 16) } ?? 0
        bookmark = TimeRequest.bookmark(field("bookmark") ?? "", of: history)
        (revision, targetStart, lastCopyRevision) = (offset("revision"), offset("into-start"), offset("into-revision"))
        (resetRevision, isAssumed) = (offset("reset"), field("assumed") != nil)
        resetHistory = field("reset-in").flatMap { UInt64($0, radix: 16) } ?? 0
        lastHash = field("last").flatMap { UInt64($0, radix: 16) }
    }

    var value: Value {
        let rest: String = destinationWords + sourceWords + resetWords
        return Value(
            "next=\(next) since=\(since) known-end=\(knownEnd) history=\(String(history, radix: 16)) topic=\(topic) into=\(target)"
                + (gapStart.map { " gap=\($0)" } ?? "") + (dataID == 0 ? "" : " data=\(String(dataID, radix: 16))")
                + (startsAtOldest ? " start=oldest" : "") + rest
        )
    }

    /// Whether the position was stored without a bookmark.
    var hasOnlyHistory: Bool { bookmark == TimeRequest.bookmark("", of: history) }

    private var sourceWords: String {
        (bookmark.isEmpty ? "" : " bookmark=\(bookmark)") + (lastHash.map { " last=\(String($0, radix: 16))" } ?? "")
            + (revision.map { " revision=\($0)" } ?? "")
    }

    private var resetWords: String {
        let destination = resetHistory == 0 ? "" : " reset-in=\(String(resetHistory, radix: 16))"
        return (resetRevision.map { " reset=\($0)" } ?? "") + destination + (isAssumed ? " assumed=1" : "")
    }

    private var destinationWords: String {
        (earlier.map { " earlier-since=\($0.lowerBound) earlier-next=\($0.upperBound)" } ?? "")
            + (targetStart.map { " into-start=\($0)" } ?? "") + (lastCopyRevision.map { " into-revision=\($0)" } ?? "")
    }

    private var lastApplied: Range<Int64>? { since < next ? since..<next : earlier }

    private static func escaped(_ name: String) -> String { FencingToken.escaped(Array(name.utf8)) }

    /// Moves the start to the oldest message, if no message is lost that was published after the relay was created or reset.
    mutating func skipDeleted(in status: TopicStatus, history: UInt64) -> Bool {
        guard startsAtOldest, next < status.firstOffset, status.firstOffset <= knownEnd else { return false }
        let old = self
        self = RelayPosition(at: status.firstOffset, of: status, history: history, after: old)
        (startsAtOldest, knownEnd, bookmark, revision) = (true, old.knownEnd, old.bookmark, old.revision)
        return true
    }

    /// The offsets before the position may be those of other messages.
    mutating func forgetApplied() { (since, earlier, lastHash, revision) = (next, nil, nil, nil) }

    /// Whether the destination's topic was created after the copies so far, or has never had as many messages.
    func lacksCopies(in copies: TopicDescription) -> Bool {
        if let targetStart, copies.initial != 0, copies.initial != targetStart { return true }
        return copies.next - max(copies.initial, 1) < next - since
    }

    /// Forgets the copies that the destination lacks, so that a wait for a later message does not fail because of them.
    mutating func accept(target copies: TopicDescription) {
        if lacksCopies(in: copies) { forgetCopies() }
        if copies.initial != 0 { targetStart = copies.initial }
    }

    mutating func forgetCopies() { (since, earlier, targetStart) = (next, nil, nil) }

    /// Accepts the source as it is now, for a new position or a reset.
    mutating func accept(_ source: TimeResponse) {
        (dataID, bookmark, revision) = (source.dataID, source.bookmark, revision ?? source.header?.revision)
    }

    /// Whether the source has another message before the position than the one that was applied.
    func conflicts(withLast message: Message) -> Bool { lastHash != nil && !endsWith(message) }

    func endsWith(_ message: Message) -> Bool { lastHash == Self.hash(of: message) }

    private static func hash(of message: Message) -> UInt64 {
        var hash = StableHash()
        hash.add(UInt64(bitPattern: message.revision.number))
        hash.add(message.value.bytes)
        return hash.value
    }

    /// The topic into which the messages are copied; nil for a function, and until a relay has run.
    var targetTopic: String? {
        target.isEmpty || target == Self.function ? nil : FencingToken("topic/\(target)=0")?.subject.name
    }

    func isOf(topic name: String) -> Bool { topic == Self.escaped(name) }

    /// Whether this cluster is known to be the source. Positions of 0.2.0 have no data ID.
    func isOf(source: TimeResponse) -> Bool {
        (dataID != 0 && dataID == source.dataID) || (history != 0 && history == source.history)
    }

    /// Whether the relay has run between these topics. Resets may have made it forget what it has copied.
    func copies(_ source: String, into name: String) -> Bool { isOf(topic: source) && target == Self.escaped(name) }

    /// Two relays with different effects would each get a part of the messages. Returns false if it belongs to another one.
    mutating func claim(for name: String) -> Bool {
        if target.isEmpty { (target, isAssumed) = (Self.escaped(name), false) }
        return target == Self.escaped(name)
    }

    /// Goes on in the history that continues this position's after a planned move, if that has lost no applied message.
    mutating func follow(_ moved: TimeResponse, lastMessage last: Message?) {
        guard last.map(conflicts) != true, let needed = last?.revision.number ?? (next == 1 ? 0 : revision),
            moved.history != 0, moved.continues(history, through: needed)
        else { return }
        (history, bookmark) = (moved.history, moved.bookmark)
        // The backup may be from before the reset, and later revisions are used again.
        resetRevision = resetRevision.map { min($0, moved.previousRevision) }
    }

    /// Whether the source is known to have another history now.
    func differs(from current: UInt64) -> Bool {
        #if Mutations
            if history != current, hasMutation(.relayIgnoresRestoreOfSource) { return false }
        #endif
        return history != 0 && current != 0 && history != current
    }

    /// Returns false for a message after the gap that a restore or a forced cluster leaves.
    mutating func pass(_ message: Message, history current: UInt64) -> Bool {
        #if Mutations
            if message.offset != next, hasMutation(.relayIgnoresRestoreOfSource) { knownEnd = .max }
        #endif
        if message.offset != next {
            guard message.offset <= knownEnd else { return false }
            (earlier, gapStart, since) = (lastApplied, gapStart ?? next, message.offset)
        }
        (next, startsAtOldest, lastHash) = (message.offset + 1, false, Self.hash(of: message))
        (revision, lastCopyRevision) = (message.revision.number, nil)
        if history == 0 { history = current }
        return true
    }
}
