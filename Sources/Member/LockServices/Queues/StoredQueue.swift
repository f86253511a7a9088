internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import ServiceCore

/// Reads the keys of one queue in a view of the store. `QueueLayout` lists them.
struct StoredQueue {
    /// Which keys below the name are items for a caller.
    enum Scope: Int, CaseIterable {
        /// The keys with an ID that Holdfast has chosen.
        case chosenIDs
        /// The keys with a chosen ID, for a user who may read only the range of new IDs.
        case newIDs
        /// All keys that have no lease.
        case ownIDs
    }

    enum Folder: String {
        case items = "/"
        case taken = ".taken/"
        case attempts = ".attempts/"
        case failed = ".failed/"
        case failedInPlace = ".attempts/failed/"
    }

    /// The keys that one call reads in each folder.
    static let keysMax = 5_000
    private static let searchPageKeys = 32
    private static let shownIDBytesMax = 200
    private static let shownKeysMax = 10
    /// A page of failed items ends with the item that exceeds this.
    private static let failedBytesMax = 512 << 10

    let name: [UInt8]
    var scope = Scope.chosenIDs
    let view: StoreView

    func key(_ folder: Folder, _ id: [UInt8] = []) -> [UInt8] { name + folder.rawValue.utf8 + id }

    /// The stored key without its value, which may be as large as a request.
    func header(_ folder: Folder, _ id: [UInt8]) -> MVCC.KeyValue? {
        view.lookUp(RangeQuery(KeyRange(key: key(folder, id)), keysOnly: true)).keyValues.first
    }

    /// What a caller must be allowed to read.
    var ranges: [KeyRange] {
        [range(.items, readableIDs)] + [Folder.taken, .attempts, .failed].map { .prefix(key($0)) }
    }

    private var readableIDs: ItemIDs {
        scope == .newIDs ? ItemIDs(start: QueueLayout.newRange.start, end: QueueLayout.newRange.end) : ItemIDs()
    }

    /// A user can write marks with any ID. So check each ID that comes from a mark before the value of its item is returned.
    private func isReadable(_ id: [UInt8]) -> Bool { readableIDs.contains(id) && !id.contains(UInt8(ascii: "/")) }

    private var itemIDs: ItemIDs {
        scope == .chosenIDs
            ? ItemIDs(start: QueueLayout.wholeRange.start, end: QueueLayout.wholeRange.end) : readableIDs
    }

    private func range(_ folder: Folder, _ ids: ItemIDs) -> KeyRange {
        KeyRange(key: key(folder, ids.start), end: ids.end.map { key(folder, $0) } ?? KeyRange.prefix(key(folder)).end)
    }

    /// The first keys of a range: the IDs of items, those that are items only with own IDs, and where the rest begins.
    private func page(_ folder: Folder, _ ids: ItemIDs, limit: Int) -> (
        ids: [[UInt8]], others: [[UInt8]], next: [UInt8]?
    ) {
        guard ids.contains(ids.start),
            let found = try? view.range(RangeQuery(range(folder, ids), limit: Int64(limit), keysOnly: true))
        else { return ([], [], nil) }
        let start = key(folder).count
        var (items, others) = ([[UInt8]](), [[UInt8]]())
        for stored in found.keyValues {
            let id = Array(stored.key[start...])
            let isOfQueue = !id.contains(UInt8(ascii: "/"))
            let isChosen = QueueLayout.isChosenByHoldfast(id)
            // Skip the keys of candidates and registrations, which have a lease.
            guard isOfQueue, isChosen || stored.lease == .none else { continue }
            if isChosen || scope == .ownIDs { items.append(id) } else { others.append(id) }
        }
        let last = found.more ? found.keyValues.last : nil
        return (items, others, last.map { QueueLayout.successor(of: $0.key[start...]) })
    }

    // MARK: Free items

    /// A search for the oldest free items. It reads a limited number of keys at a time, and can continue in a later
    /// view.
    struct Search {
        /// The IDs that are left to read, the first range last.
        fileprivate var ranges: [ItemIDs]
        fileprivate(set) var free: [[UInt8]] = []
        /// The first key found on the way that is not an item.
        fileprivate(set) var otherKey: [UInt8]?

        /// Whether the search has reached its limit of keys before it found a free item.
        var isPaused: Bool { free.isEmpty && !ranges.isEmpty }
    }

    /// - Parameter paused: an earlier search, to continue it.
    func search(atMost countMax: Int, after paused: Search? = nil) -> Search {
        var search = paused ?? Search(ranges: [itemIDs])
        var left = Self.keysMax
        while search.free.count < countMax, left > 0, let ids = search.ranges.popLast() {
            let found = page(.items, ids, limit: Self.searchPageKeys)
            left -= Self.searchPageKeys
            var other = found.others.first
            for id in found.ids where search.free.count < countMax && header(.taken, id) == nil {
                if fitsIntoToken(id) { search.free.append(id) } else { other = other ?? id }
            }
            search.otherKey = search.otherKey ?? other.map(shownKey)
            guard let next = found.next, ids.contains(next), case let rest = ItemIDs(start: next, end: ids.end),
                search.free.count < countMax, mayHaveFreeItems(rest)
            else { continue }
            // Free items usually follow each other.
            search.ranges +=
                search.free.isEmpty ? rest.split(at: rest.boundaries).filter(mayHaveFreeItems).reversed() : [rest]
        }
        return search
    }

    /// With more marks than items, items were deleted while they were taken, and the counts prove nothing.
    private func mayHaveFreeItems(_ ids: ItemIDs) -> Bool {
        let count = view.count(range(.items, ids))
        return count > 0 && count != view.count(range(.taken, ids))
    }

    private func fitsIntoToken(_ id: [UInt8]) -> Bool {
        let item = key(.items, id)
        return 3 * item.count <= QueueLayout.keyBytesMax
            || ConditionsText.text("", item, token: 0).utf8.count - "/=0".utf8.count <= QueueLayout.keyBytesMax
    }

    /// A key that is an item only with own IDs, if there is one among the first keys before or after the items.
    var keyBesideItems: [UInt8]? {
        guard scope == .chosenIDs else { return nil }
        return [ItemIDs(end: QueueLayout.wholeRange.start), ItemIDs(start: QueueLayout.wholeRange.end)]
            .compactMap { page(.items, $0, limit: Self.searchPageKeys).others.first }.first.map(shownKey)
    }

    private func shownKey(_ id: [UInt8]) -> [UInt8] { key(.items, Array(id.prefix(Self.shownIDBytesMax))) }

    /// The item that a lease has taken with this mark.
    func id(markedWith mark: [UInt8], by lease: LeaseID, _ leases: LeaseTable) -> [UInt8]? {
        let marks = leases.attached.keys(of: lease, in: .prefix(key(.taken)))
        return marks.filter { view.get($0)?.value == mark }.map { Array($0.dropFirst(key(.taken).count)) }
            .first(where: isReadable)
    }

    // MARK: Leftovers

    /// Records that no worker would visit again.
    struct Leftovers {
        /// The most that one transaction deletes.
        static let countMax = 32

        /// The IDs of attempt counts whose items were deleted by hand.
        var counts: [[UInt8]] = []
        /// The IDs of marks without a lease. `make-mirror` copies no leases, so those items would never come back.
        var marks: [[UInt8]] = []
        /// The IDs of items that have failed in place, and were then deleted by hand.
        var failures: [[UInt8]] = []

        var isEmpty: Bool { counts.isEmpty && marks.isEmpty && failures.isEmpty }
    }

    /// The leftover counts before the oldest free item, or all if no item is free.
    ///
    /// Each item there is taken or has failed. So a range is read only if it has more counts than such items.
    func leftoverCounts(before oldest: [UInt8]?) -> Leftovers {
        var ranges = [ItemIDs(start: itemIDs.start, end: oldest ?? itemIDs.end)].filter(hasSpareCounts)
        var leftovers = Leftovers()
        var left = Self.keysMax
        while leftovers.isEmpty, left > 0, let ids = ranges.popLast() {
            let found = page(.attempts, ids, limit: Leftovers.countMax)
            left -= Leftovers.countMax
            leftovers.counts = found.ids.filter(isLeftoverCount)
            guard let next = found.next, ids.contains(next) else { continue }
            let rest = ItemIDs(start: next, end: ids.end)
            ranges += rest.split(at: rest.boundaries).filter(hasSpareCounts).reversed()
        }
        return leftovers
    }

    /// One page of all leftovers, and where the next one begins.
    func leftovers(from start: [UInt8], withMarks: Bool) -> (found: Leftovers, next: [UInt8]?) {
        let page = pages([.attempts, .taken, .failedInPlace], from: start, limit: 16 * Leftovers.countMax)
        let counts = page.ids[0].filter(isLeftoverCount)
        let marks = withMarks ? page.ids[1].filter(isLeftoverMark) : []
        let failures = page.ids[2].filter { isReadable($0) && header(.items, $0) == nil }
        let all = Set(counts + marks + failures).sorted(by: KeyRange.precedes)
        let part = ItemIDs(end: all.dropFirst(Leftovers.countMax).first ?? page.next)
        let found = Leftovers(
            counts: counts.filter(part.contains), marks: marks.filter(part.contains),
            failures: failures.filter(part.contains))
        return (found, part.end)
    }

    private func hasSpareCounts(_ ids: ItemIDs) -> Bool {
        guard ids.contains(ids.start), case let count = view.count(range(.attempts, ids)), count > 0 else {
            return false
        }
        return count > view.count(range(.taken, ids)) + view.count(range(.failed, ids))
    }

    private func isLeftoverCount(_ id: [UInt8]) -> Bool {
        isReadable(id) && [Folder.items, .taken, .failed].allSatisfy { header($0, id) == nil }
    }

    private func isLeftoverMark(_ id: [UInt8]) -> Bool {
        guard let mark = view.get(key(.taken, id)) else { return false }
        return mark.lease == LeaseID.none && mark.value != QueueLayout.failedMark
    }

    // MARK: Pages

    /// Returns pages of several folders that cover the same IDs, so that no item is on two pages. They end at the
    /// lowest last ID among the folders that have more.
    private func pages(_ folders: [Folder], from start: [UInt8], limit: Int)
        -> (ids: [[[UInt8]]], otherKeys: [[UInt8]], next: [UInt8]?)
    {
        let found = folders.map { folder in
            let all = folder == .items ? readableIDs : ItemIDs()
            let first = start.lexicographicallyPrecedes(all.start) ? all.start : start
            return page(folder, ItemIDs(start: first, end: all.end), limit: limit)
        }
        let shared = ItemIDs(end: found.compactMap(\.next).min { $0.lexicographicallyPrecedes($1) })
        let others = zip(folders, found).flatMap { folder, page in
            page.others.filter(shared.contains).map { key(folder, Array($0.prefix(Self.shownIDBytesMax))) }
        }
        return (found.map { $0.ids.filter(shared.contains) }, others, shared.end)
    }

    func status(from start: [UInt8]) -> QueueStatusResponse {
        let (ids, otherKeys, next) = pages([.items, .failed, .failedInPlace], from: start, limit: Self.keysMax)
        let (taken, inPlace) = (ids[0].filter { header(.taken, $0) != nil }, Set(ids[2]))
        var status = QueueStatusResponse()
        status.waiting = UInt64(ids[0].count - taken.count)
        status.taken = UInt64(taken.count { !inPlace.contains($0) })
        status.failed = UInt64(ids[1].count + inPlace.count)
        status.otherKeys = UInt64(otherKeys.count)
        status.firstOtherKeys = Array(otherKeys.prefix(Self.shownKeysMax))
        status.next = next ?? []
        return status
    }

    func failedItems(from start: [UInt8], limit: Int) -> FailedItemsResponse {
        let (ids, _, next) = pages([.failed, .failedInPlace], from: start, limit: limit)
        var (response, bytes) = (FailedItemsResponse(), 0)
        response.next = next ?? []
        for id in Set(ids.joined()).sorted(by: KeyRange.precedes) {
            guard response.items.count < limit, bytes < Self.failedBytesMax else {
                response.next = id
                break
            }
            let moved = view.get(key(.failed, id))
            let reason = view.get(key(moved == nil ? .failedInPlace : .attempts, id))
            guard let item = moved ?? (isReadable(id) ? view.get(key(.items, id)) : nil), let record = moved ?? reason
            else { continue }
            var failure = ListedFailure()
            (failure.id, failure.value, failure.reason) = (id, item.value, reason?.value ?? [])
            failure.revision = record.modified.number
            response.items.append(failure)
            bytes += id.count + failure.value.count + failure.reason.count
        }
        return response
    }
}
