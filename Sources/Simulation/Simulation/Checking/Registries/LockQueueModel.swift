internal import Coordination
internal import MVCC

/// The lock and the election of one name, in plain lists.
struct LockQueueModel {
    struct Place {
        var token: Int64
        var mode: FencedLockEntry.Mode
        var lease: LeaseID
        var delay: UInt64
    }

    /// Keeps the place of a holder that has left occupied until `end`.
    struct Delay {
        var token: Int64
        var mode: FencedLockEntry.Mode
        var end: UInt64
        /// The end without the minimum hold time, in cluster time; and the end of the minimum hold time, in wall-clock
        /// time.
        var delayEnd: UInt64
        var minimumEnd: UInt64
    }

    /// A key of etcd's form, `NAME/LEASE`.
    struct Key {
        var token: Int64
        var lease: LeaseID
        /// Whether the key was created without a value, like those of etcd's lock clients.
        var isOfLock = false
        /// Whether the key was migrated from etcd.
        var isInherited = false
        /// Whether the key's client sees only keys, and so needs a `StandIn` key for everything that is ahead of it.
        var isPromised = false
        /// Whether a transaction without a request ID has created it, as in etcd's recipes.
        var isOfRecipe = false
    }

    var places: [Place] = []
    var delays: [Delay] = []
    var keys: [Key] = []
    /// The entries of candidates that joined the election through Holdfast's API.
    var candidates: [Place] = []
    /// Whether one of `candidates` started the election's last delay.
    var hasOwnDelay = false
    var standIns: [Int64] = []

    func formerHolders(at time: UInt64) -> [FencedLockEntry.Mode] {
        delays.filter { delay in delay.end > time && !places.contains { $0.token == delay.token } }.map(\.mode)
    }

    /// The tokens that hold the lock: the longest prefix of the queue that is ahead of etcd's keys, and whose modes are
    /// compatible with each other and with the delays.
    func holders(at time: UInt64, isOneLock: Bool) -> [Int64] {
        guard !keys.contains(where: \.isInherited) else { return [] }
        let (former, key) = (formerHolders(at: time), keys.first { isOneLock && $0.isOfLock }?.token ?? .max)
        var count = 0
        while count < places.count, places[count].token < key, Self.fit(former + places[...count].map(\.mode)) {
            count += 1
        }
        return places[..<count].map(\.token)
    }

    /// The token of the first key, or of the first candidate with a delay; nil if that key waits for the fenced lock.
    var firstInElection: Int64? {
        let first = (keys.map(\.token) + candidates.filter { $0.delay > 0 }.map(\.token)).min()
        let isOfLock = keys.contains { $0.token == first && $0.isOfLock }
        return isOfLock && standIns.contains { $0 < first ?? 0 } ? nil : first
    }

    private static func fit(_ modes: [FencedLockEntry.Mode]) -> Bool {
        switch modes[0] {
        case .exclusive: modes.count == 1
        case .shared: modes.allSatisfy { $0 == .shared }
        case .permit(let count): modes.count <= count && modes.allSatisfy { $0 == modes[0] }
        }
    }

    mutating func delay(_ place: Place, until end: UInt64, epoch: UInt64? = nil, at time: UInt64) {
        // One delay stands for all shared holders.
        let (mode, token) = (place.mode, place.mode == .shared ? 0 : place.token)
        func isSame(_ other: Delay) -> Bool { other.token == token && other.mode == mode }
        let last = delays.first { isSame($0) && $0.end > time }
        delays.removeAll(where: isSame)
        delays.append(
            Delay(
                token: token, mode: mode, end: max(last?.end ?? 0, end),
                delayEnd: max(last?.delayEnd ?? 0, epoch == nil ? end : 0),
                minimumEnd: max(last?.minimumEnd ?? 0, epoch.map { $0 &+ end } ?? 0)))
    }

    /// Removes delays that have ended. A minimum hold time also ends by wall-clock time, even if the lock already has
    /// waiters.
    mutating func removeEndedDelays(epoch: UInt64?, at time: UInt64) {
        var shortened = self
        shortened.shortenMinimumTimes(epoch: epoch, at: time)
        delays = zip(delays, shortened.delays).filter { $1.end > time }.map(\.0)
    }

    /// After a new entry in the queue, moves the end of each minimum hold time forward to its wall-clock end, if that
    /// is earlier.
    mutating func shortenMinimumTimes(epoch: UInt64?, at time: UInt64) {
        guard let epoch else { return }
        for (index, delay) in delays.enumerated() where delay.minimumEnd != 0 {
            let left = max(0, Int64(bitPattern: delay.minimumEnd &- epoch &- time))
            delays[index].end = min(delay.end, max(delay.delayEnd, time + UInt64(left)))
        }
    }
}
