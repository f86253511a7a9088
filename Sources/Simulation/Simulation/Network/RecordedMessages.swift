internal import Determinism
internal import Replica

/// Messages to be sent again later. Each kind has the same number of places, because replays of rare messages find the most bugs.
///
/// For each kind, one part is a uniform sample of the whole run, so that very old messages return even at the end. The other part are the
/// newest messages, whose term may still be current.
struct RecordedMessages: Sendable {
    struct Record: Sendable {
        var message: PeerMessage
        var from: NetworkNode
        var to: NetworkNode
        var sent: Instant
    }

    private struct Bucket {
        var seen = 0
        var old: [Record] = []
        var new: [Record] = []
    }

    static let oldMax = 6
    static let newMax = 3

    private var buckets = [Bucket](repeating: Bucket(), count: MessageKind.allCases.count)
    /// The kinds with recorded messages, in the order in which they first occurred.
    private var kinds: [Int] = []

    /// Records a message. The sample of old messages uses Vitter's algorithm R.
    mutating func see(
        _ message: PeerMessage, from sender: NetworkNode, to receiver: NetworkNode, at now: Instant,
        _ random: inout SplitMix64
    ) {
        let record = Record(message: message, from: sender, to: receiver, sent: now)
        let kind = Int(MessageKind(message).rawValue)
        if buckets[kind].seen == 0 { kinds.append(kind) }
        buckets[kind].seen += 1
        if buckets[kind].new.count == Self.newMax { buckets[kind].new.removeFirst() }
        buckets[kind].new.append(record)
        guard buckets[kind].old.count == Self.oldMax else { return buckets[kind].old.append(record) }
        let position = random.draw(below: buckets[kind].seen)
        if position < Self.oldMax { buckets[kind].old[position] = record }
    }

    func draw(_ random: inout SplitMix64) -> Record? {
        guard !kinds.isEmpty else { return nil }
        let bucket = buckets[random.pick(kinds)]
        return random.pick(random.draw(below: 2) == 0 ? bucket.old : bucket.new)
    }
}
