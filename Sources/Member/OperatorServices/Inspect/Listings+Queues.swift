internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC

/// Queues. They are ordinary keys that clients write, so they are found by the form of their IDs: `t`, and 16 hexadecimal digits each
/// for the time and a random number.
extension Listings {
    private static let idBytes = 33
    /// The most keys that one page searches, and how many it reads at a time.
    private static let searchedMax = 5_000
    private static let searchedAtOnce = 250
    private static let workersLock = Array(QueueLayout.workersLock.utf8)

    /// Empty queues come first. They are found by their locks, so `next` is among the keys of locks while there are more.
    func queues(_ request: InspectRequest) -> QueueListing {
        var (listing, request) = (QueueListing(), request)
        listing.header = header
        if request.from.isEmpty || request.from.starts(with: FencedLockQueue.places) {
            (listing.queues, listing.next) = emptyQueues(request)
            guard listing.next.isEmpty else { return listing }
            request.from = []
        }
        var (rest, searched, bytes) = (KeyRange.prefix(request.name).overlap(request.start), 0, 0)
        while let range = rest, let keys = readableParts(of: range).lazy.map(firstKeys).first(where: { !$0.isEmpty }) {
            guard listing.queues.count < Self.rowsMax, searched < Self.searchedMax, bytes < 4 * Self.keyBytesMax else {
                listing.next = keys[0]
                break
            }
            searched += keys.count
            bytes += keys.reduce(0) { $0 + $1.count }
            guard let key = keys.first(where: { Self.time(ofItem: $0) != nil }) else {
                rest = range.overlap(.from(keys[keys.count - 1] + [0]))
                continue
            }
            // The keys after this one are read again, so they do not count yet.
            searched -= keys.count - 1 - (keys.firstIndex(of: key) ?? 0)
            let folder = Array(key.dropLast(Self.idBytes + 1))
            if let queue = queue(listedAt: folder) { listing.queues.append(queue) }
            rest = range.overlap(.from(Self.later(than: key + [0], Self.ids(in: folder).end)))
        }
        listing.queues.sort { KeyRange.precedes($0.name, $1.name) }
        return listing
    }

    private func firstKeys(in range: KeyRange) -> [[UInt8]] {
        var query = RangeQuery(range, limit: Int64(Self.searchedAtOnce))
        query.keysOnly = true
        return ((try? view.range(query))?.keyValues ?? []).map(\.key)
    }

    private static func later(than key: [UInt8], _ other: [UInt8]) -> [UInt8] {
        KeyRange.precedes(key, other) ? other : key
    }

    /// A queue has several folders. It is listed at that of its items, or if there are none at that of its failed items.
    private func queue(listedAt folder: [UInt8]) -> ListedQueue? {
        func hasSuffix(_ suffix: String) -> Bool { folder.reversed().starts(with: suffix.utf8.reversed()) }
        guard ![".taken", ".attempts", ".attempts/failed"].contains(where: hasSuffix) else { return nil }
        guard hasSuffix(".failed") else { return queue(folder) }
        let name = Array(folder.dropLast(".failed".utf8.count))
        return count(name) == 0 ? queue(name) : nil
    }

    private func emptyQueues(_ request: InspectRequest) -> (queues: [ListedQueue], next: [UInt8]) {
        var locks = InspectRequest()
        locks.name = Self.workersLock + request.name
        locks.from = Array(request.from.dropFirst(FencedLockQueue.places.count))
        let page = names(below: FencedLockQueue.places, endingWith: 0, locks)
        let empty = page.names.map { Array($0.dropFirst(Self.workersLock.count)) }
            .filter { count($0) == 0 && count($0 + ".failed".utf8) == 0 }
        return (empty.map(queue), page.next.isEmpty ? [] : FencedLockQueue.places + page.next)
    }

    private func queue(_ name: [UInt8]) -> ListedQueue {
        var queue = ListedQueue()
        let (all, taken, inPlace) = (count(name), count(name + ".taken".utf8), count(name + ".attempts/failed".utf8))
        (queue.name, queue.waiting, queue.taken) = (name, all - min(all, taken), taken - min(taken, inPlace))
        queue.failed = count(name + ".failed".utf8) + inPlace
        if let lock = FencedLockQueue(Self.workersLock + name), mayRead(lock.range) {
            queue.idleWorkers = UInt64(view.count(lock.range) - busyWorkers(in: lock, of: name))
        }
        let oldest = readableParts(of: Self.ids(in: name)).lazy.compactMap(first).first
        queue.oldestUnixSeconds = (oldest.flatMap { Self.time(ofItem: $0.key) } ?? 0) / 1_000_000_000
        return queue
    }

    /// A worker keeps its entry in the lock while it has an item. Only the first entries are examined.
    private func busyWorkers(in lock: FencedLockQueue, of name: [UInt8]) -> Int {
        let marks = KeyRange.prefix(name + ".taken/".utf8)
        guard view.count(marks) > 0 else { return 0 }
        let entries = try? view.range(RangeQuery(lock.range, limit: Int64(Self.examinedMax), keysOnly: true))
        return entries?.keyValues.count { !state.leases.attached.keys(of: $0.lease, in: marks).isEmpty } ?? 0
    }

    private func count(_ folder: [UInt8]) -> UInt64 {
        UInt64(readableParts(of: Self.ids(in: folder)).reduce(0) { $0 + view.count($1) })
    }

    /// The IDs from the year 2024 to 2043. Few other keys are in this range, such as those of a queue `FOLDER/t19`.
    private static func ids(in folder: [UInt8]) -> KeyRange {
        KeyRange(key: folder + "/t18".utf8, end: folder + "/t1g".utf8)
    }

    /// The nanoseconds since 1970 in the ID; nil if the key is not that of an item.
    private static func time(ofItem key: [UInt8]) -> UInt64? {
        guard key.count > idBytes + 1, key.suffix(idBytes + 1).starts(with: "/t1".utf8),
            key[key.count - idBytes + 2] >= UInt8(ascii: "8"),
            UInt64(String(decoding: key.suffix(16), as: UTF8.self), radix: 16) != nil
        else { return nil }
        return UInt64(String(decoding: key.suffix(32).prefix(16), as: UTF8.self), radix: 16)
    }
}
