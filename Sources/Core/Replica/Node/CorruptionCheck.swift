internal import Bytes
internal import Coordination
internal import MVCC
internal import Raft

/// The progress of comparing members' states: this member's own scan and, on a leader, the other members' results.
struct CorruptionCheck: Sendable {
    /// The state of the checkpoint that this member is hashing.
    var scrub: Indirect<StateScrub>?

    // On a leader:
    /// The index of the checkpoint whose hashes are being collected, and the tick at which that started.
    private(set) var collecting: (index: LogIndex, since: UInt64)?
    private(set) var hashes: [MemberID: UInt64] = [:]
    /// The sequence number of a proposed checkpoint that is not applied yet.
    private(set) var requested: UInt64?
    /// Each member's last report while `requested` is set. A follower with a faster disk applies the checkpoint first.
    private var earlyReports: [MemberID: (index: LogIndex, hash: UInt64)] = [:]
    private(set) var round: UInt64 = 0
    /// The key at which the next scan of the state in memory starts, and the applied index at which that key existed.
    private var next: (key: [UInt8], index: UInt64) = ([], 0)
    private(set) var lastIndex: LogIndex = .zero
    private(set) var lastTick: UInt64 = 0
    private(set) var lastThoroughTick: UInt64 = 0

    var isUnderway: Bool { requested != nil || collecting != nil }

    /// Called when this member becomes leader. Discards the results of earlier terms.
    mutating func lead(at tick: UInt64, _ index: LogIndex) {
        self = CorruptionCheck()
        lastIndex = index
        lastTick = tick
        lastThoroughTick = tick
    }

    mutating func requested(_ sequence: UInt64, thorough: Bool, at tick: UInt64) {
        requested = sequence
        round += 1
        lastTick = tick
        if thorough { lastThoroughTick = tick }
    }

    /// The leader's own checkpoint is applied, so it knows the index that reports must have.
    mutating func collect(at index: LogIndex, since tick: UInt64) {
        requested = nil
        lastIndex = index
        collecting = (index, tick)
        hashes = earlyReports.compactMapValues { $0.index == index ? $0.hash : nil }
        earlyReports = [:]
    }

    mutating func report(_ hash: UInt64, of member: MemberID, at index: LogIndex) {
        if requested != nil {
            earlyReports[member] = (index, hash)
        } else if index == collecting?.index {
            hashes[member] = hash
        }
    }

    mutating func looked(to key: [UInt8], at index: UInt64) { next = (key, index) }

    /// The first key of the next scan. It goes into the log, so after an erasure it must be one that still exists.
    func firstKey(in state: CoordinationState) -> [UInt8] {
        guard !next.key.isEmpty, state.lastErasure?.index ?? 0 > next.index else { return next.key }
        var first: [UInt8] = []
        state.view.scan(.from(next.key)) { key, _ in
            first = Array(key)
            return false
        }
        return first
    }

    mutating func finish() {
        collecting = nil
        requested = nil
        hashes = [:]
    }
}
