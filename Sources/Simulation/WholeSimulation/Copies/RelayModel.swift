internal import ClientCore

/// A topic, and the position of the relay into it.
struct RelayModel: CopyModel {
    private struct Message {
        var id: UInt64
        var offset: Int64
        var revision: Int64
        /// The offset that follows the previous message.
        var follows: Int64
    }

    private var exists = false
    private var messages: [Message] = []
    private var initial: Int64 = 1
    private var end: Int64 = 1
    /// The lowest offset after a restore.
    private var floor: Int64 = 1
    private var position: RelayPosition?
    private var written: Int64 = 0

    // Only the checker reads the following sets of message IDs.
    /// All messages that the cluster has had, and those since the topic was created.
    private var published: UInt64 = 0
    private var inTopic: UInt64 = 0
    private var repeated: UInt64 = 0
    /// The messages that were copied before the position was deleted.
    private var unrecorded: UInt64 = 0
    /// The messages that the operator has agreed to skip.
    private var waived: UInt64 = 0
    /// The copies since the operator last compared the two sides.
    private var unreviewed: UInt64 = 0

    private var next: Int64 { max(end, floor) }
    private var stored: UInt64 { messages.reduce(0) { $0 | $1.id } }

    mutating func deletePosition() { (position, unrecorded) = (nil, unrecorded | inTopic) }

    private mutating func create() {
        if !exists { (exists, initial, end) = (true, next, next) }
    }

    private mutating func append(_ id: UInt64, at revision: Int64) {
        create()
        messages.append(Message(id: id, offset: next, revision: revision, follows: end))
        repeated |= inTopic & id
        (end, published, inTopic) = (next + 1, published | id, inTopic | id)
    }

    static func write(_ id: UInt64, at site: inout Site) {
        let revision = site.advance()
        site.data.append(id, at: revision)
    }

    static func deleteData(at site: inout Site) {
        _ = site.advance()
        (site.data.exists, site.data.messages, site.data.inTopic) = (false, [], 0)
    }

    static func trim(_ site: inout Site) { site.data.messages = site.data.messages.suffix(1) }

    static func restore(_ site: inout Site) { site.data.floor = site.revision }

    private static func facts(_ site: Site) -> TopicFacts? {
        let data = site.data
        guard data.exists else { return nil }
        let offsets = (data.messages.first?.offset ?? data.next)..<data.next
        return TopicFacts("t", cursor: site.cursor, initial: data.initial, offsets: offsets)
    }

    private static func stop(from source: Site, to destination: Site) -> ReaderStop? {
        guard let position = destination.data.position else {
            return RelayPosition.stop(at: nil, .continues, into: facts(destination))
        }
        let answer = source.answer(to: position.cursor)
        let first = source.data.messages.first { $0.offset >= position.next }?.follows ?? source.data.initial
        return RelayPosition.stop(
            at: position, answer == .continues && first > position.next ? .lacksNext : answer, into: facts(destination))
    }

    private static func store(_ position: RelayPosition, at site: inout Site) {
        site.data.written = site.advance()
        site.data.position = position
    }

    static func run(from source: Site, to destination: inout Site) throws(ReaderStop) {
        guard let topic = facts(source) else { return }
        if let stop = stop(from: source, to: destination) { throw stop }
        destination.data.create()
        let copies = facts(destination)
        if destination.data.position == nil {
            store(RelayPosition(at: topic.offsets.lowerBound, of: topic, into: "t", copies), at: &destination)
            (destination.data.waived, destination.data.unreviewed) = (source.data.published & ~source.data.stored, 0)
        }
        guard var position = destination.data.position,
            case let unread = source.data.messages.drop(while: { $0.offset < position.next }), let first = unread.first
        else { return }
        let feeders = source.data.position.map { [CopyRoute.Feeder($0.route, written: source.data.written)] } ?? []
        try position.admit(since: first.revision, at: topic.cursor, fedBy: feeders, into: copies)
        for message in unread { position.pass(message.offset, at: topic.cursor) }
        store(position, at: &destination)
        for message in unread {
            destination.data.append(message.id, at: destination.data.written)
            destination.data.unreviewed |= message.id
        }
        destination.data.unrecorded |= destination.data.repeated & source.data.unrecorded
        destination.data.repeated &= ~source.data.unrecorded
    }

    /// Tries `--reset continue` first, whatever the reason is.
    static func reset(after last: ReaderStop?, from source: Site, to destination: inout Site) {
        let found = stop(from: source, to: destination) ?? (last == .circle ? last : nil)
        guard let topic = facts(source), let stop = found else { return }
        guard var position = destination.data.position else {
            return startAfterLastCopy(from: source, to: &destination)
        }
        if stop == .targetDeleted { destination.data.create() }
        do throws(ReaderStop) { try position.accept(stop, of: topic, into: facts(destination)) } catch {
            return startAfterLastCopy(from: source, to: &destination)
        }
        store(position, at: &destination)
        destination.data.unreviewed = 0
        if stop == .gone { destination.data.waived |= source.data.published & ~source.data.stored }
        if stop == .targetDeleted { destination.data.waived |= destination.data.published }
    }

    static func startAfterLastCopy(from source: Site, to destination: inout Site) {
        var source = source
        source.data.create()
        guard let topic = facts(source) else { return }
        destination.data.create()
        let lacking = source.data.messages.reversed().prefix { destination.data.inTopic & $0.id == 0 }
        let position = RelayPosition(
            at: lacking.last?.offset ?? source.data.next, of: topic, into: "t", facts(destination))
        store(position.explicit(from: topic, to: CopyPlace("t", at: destination.cursor)), at: &destination)
        destination.data.waived = lacking.reduce(source.data.published) { $0 & ~$1.id }
        destination.data.unreviewed = 0
    }

    static func violation(from source: Site, to destination: Site, hasCaughtUp: Bool) -> String? {
        let (original, copy) = (source.data, destination.data)
        if copy.repeated != 0 { return "a message is in the topic twice" }
        guard hasCaughtUp else { return nil }
        if original.published & ~copy.inTopic & ~copy.waived != 0 { return "the relay runs, and a message is missing" }
        return copy.unreviewed & ~original.published == 0
            ? nil : "the relay runs, although its source has lost a message"
    }
}
