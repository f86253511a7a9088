internal import Bytes
package import MVCC
internal import OldRules

/// The places that former holders of a lock still take up: for their lock delay, or their minimum time.
///
/// The value of the key is the latest end (8 bytes). From ``OldFeature/delayPerHolder`` each delay follows: token · end · mode ·
/// end of the lock delay alone · end of the minimum time as a time of day.
/// An end alone keeps every entry from holding the lock.
public struct LockDelays: Hashable, Sendable {
    public struct Delay: Hashable, Sendable {
        /// The former holder's token. It is 0 for shared holders, because one delay stands for all of them.
        public var token: Int64
        public var mode: FencedLockEntry.Mode
        /// When the delay ends, in cluster time.
        public var end: UInt64
        /// When the lock delay alone ends, ignoring the minimum time.
        public var delayEnd: UInt64 = 0
        /// The end of the minimum time in nanoseconds since 1970; 0 if there is none. Cluster time stands still in an outage, but the
        /// period of a job does not.
        public var minimumEnd: UInt64 = 0

        /// When the delay ends. The minimum time has an end in cluster time and one as a time of day, and the earlier
        /// one counts.
        public func end(at time: UInt64, timeOfDay: UInt64?) -> UInt64 {
            guard minimumEnd != 0, let timeOfDay else { return end }
            return min(end, max(delayEnd, time + min(minimumEnd - min(minimumEnd, timeOfDay), .max - time)))
        }
    }

    public private(set) var all: [Delay] = []
    /// False if the stored value is only an end, without the delays of single holders.
    private(set) var isPerHolder = false

    init() {}

    init(_ value: [UInt8]) {
        value.withUnsafeBytes { bytes in
            var reader = CommandReader(cursor: ByteCursor(bytes))
            let last = reader.cursor.readBigEndian(UInt64.self) ?? 0
            while let token = try? reader.signed(), let end = try? reader.varint(), let mode = try? reader.holdMode(),
                let delayEnd = try? reader.varint(), let minimumEnd = try? reader.varint()
            {
                all.append(Delay(token: token, mode: mode, end: end, delayEnd: delayEnd, minimumEnd: minimumEnd))
            }
            isPerHolder = !all.isEmpty
            if !isPerHolder { all = [Delay(token: 0, mode: .exclusive, end: last, delayEnd: last)] }
        }
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(end)
        for delay in all where isPerHolder {
            bytes.append(signed: delay.token)
            bytes.appendVarint(delay.end)
            delay.mode.encode(to: &bytes)
            bytes.appendVarint(delay.delayEnd)
            bytes.appendVarint(delay.minimumEnd)
        }
        return bytes
    }

    /// When the last delay ends; 0 if there is none.
    public var end: UInt64 { all.map(\.end).max() ?? 0 }

    /// When the next delay ends.
    public func nextEnd(after time: UInt64) -> UInt64? { all.map(\.end).filter { $0 > time }.min() }

    /// Keeps the place of a holder taken for at least this time after `time`, and drops the delays that have ended.
    ///
    /// - Parameters:
    ///   - timeOfDay: the time of day at `time`, for a minimum time.
    ///   - isPerHolder: false below ``OldFeature/delayPerHolder``.
    mutating func add(
        of holder: FencedLockEntry, milliseconds: UInt64, after time: UInt64, timeOfDay: UInt64? = nil,
        isPerHolder: Bool
    ) {
        let token = holder.mode == .shared ? 0 : holder.token
        var delay = Delay(token: token, mode: holder.mode, end: time + min(milliseconds * 1_000_000, .max - time))
        func isSame(_ other: Delay) -> Bool { other.token == delay.token && other.mode == delay.mode }
        if let timeOfDay { delay.minimumEnd = timeOfDay &+ (delay.end - time) } else { delay.delayEnd = delay.end }
        for old in all.filter(isSame) where old.end > time {
            (delay.end, delay.delayEnd) = (max(delay.end, old.end), max(delay.delayEnd, old.delayEnd))
            delay.minimumEnd = max(delay.minimumEnd, old.minimumEnd)
        }
        all.removeAll { $0.end <= time || isSame($0) }
        all.append(delay)
        self.isPerHolder = isPerHolder
    }

    mutating func remove(ofTokens isCleared: (Int64) -> Bool) { all.removeAll { isCleared($0.token) } }

    package mutating func remove(endedBy time: UInt64, timeOfDay: UInt64?) {
        all.removeAll { $0.end(at: time, timeOfDay: timeOfDay) <= time }
    }

    mutating func postpone(endsAfter time: UInt64, by nanoseconds: UInt64) {
        for index in all.indices where all[index].end > time {
            all[index].end += min(nanoseconds, .max - all[index].end)
            if all[index].delayEnd > time { all[index].delayEnd += min(nanoseconds, .max - all[index].delayEnd) }
        }
    }

    /// Shortens the minimum times by the length of outages, during which cluster time stood still. Returns whether one
    /// has changed.
    mutating func shortenMinimumTimes(at time: UInt64, timeOfDay: UInt64?) -> Bool {
        let before = all
        for index in all.indices { all[index].end = all[index].end(at: time, timeOfDay: timeOfDay) }
        return all != before
    }
}

extension RegistryView {
    /// The delays that begin when the entries with these keys leave: those that holders and winners have requested.
    package func delays(after keys: [[UInt8]]) -> [PutOperation] {
        let isPerHolder = allows(.delayPerHolder)
        var changed: [FencedLockQueue: LockDelays] = [:]
        var queues: [FencedLockQueue] = []
        let asking = keys.compactMap(LockName.entry(ofKey:)).compactMap { name, token in
            locks.entry(token, in: name).flatMap { $0.delayMilliseconds > 0 ? (name: name, holder: $0) : nil }
        }
        // A request for several locks has not begun its work while it waits for one of them.
        let waiting = Set(
            asking.filter { locks.place(of: $1.token, in: $0).standing != .holds }.map(\.holder.token))
        for (name, holder) in asking where !waiting.contains(holder.token) {
            let queue = name.delayed
            if changed[queue] == nil { queues.append(queue) }
            changed[queue, default: queue.delays(in: store)]
                .add(of: holder, milliseconds: holder.delayMilliseconds, after: time, isPerHolder: isPerHolder)
        }
        return queues.map { PutOperation(key: $0.delayKey, value: changed[$0]?.encoded ?? []) }
    }

    /// The delays that have not ended, each with a later end.
    package func delays(postponedBy nanoseconds: UInt64) -> [PutOperation] {
        let found = (try? store.range(RangeQuery(.prefix(FencedLockQueue.delays))))?.keyValues ?? []
        return found.compactMap { record in
            var delays = LockDelays(record.value)
            guard delays.end > time else { return nil }
            delays.postpone(endsAfter: time, by: nanoseconds)
            return PutOperation(key: record.key, value: delays.encoded)
        }
    }

    /// Below ``Feature/deadlines``: deletes some keys of other locks whose delays have ended. Otherwise a lock with a new name for each period would leave a key each time.
    ///
    /// The more keys there are, the fewer entries read them all: on average each reads up to 16.
    func deletionsOfEndedDelays(besides queue: FencedLockQueue) -> [MVCC.Operation] {
        guard !allows(Feature.deadlines) else { return [] }
        let all = KeyRange.prefix(FencedLockQueue.delays)
        var hash = StableHash()
        hash.add(UInt64(bitPattern: revision.number))
        guard hash.value.isMultiple(of: UInt64(store.count(all) / 16 + 1)) else { return [] }
        return ((try? store.range(RangeQuery(all)))?.keyValues ?? [])
            .filter { $0.key != queue.delayKey && LockDelays($0.value).end <= time }
            .prefix(FencedLockLimits.placesMax)
            .map { .deleteRange(DeleteRangeOperation(KeyRange(key: $0.key))) }
    }
}
