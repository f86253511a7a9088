internal import Bytes

/// The versions that each revision has made, from the compaction floor on. Watchers, the sweep and backups read it.
///
/// Changes may be added in any order, because a snapshot may contain them in order of keys. Copies of the log share a page until one side changes it.
/// Pages are found by number, so gaps between revisions may have any size: the revisions in a snapshot depend only on its bytes.
struct ChangeLog: Sendable {
    private static let revisionsPerPage: Int64 = 256
    /// Fewer links are not worth a copy of their page.
    private static let fewLinks = 4_096

    private var pages = IntegerMap<Page>()
    private var links = 0

    /// Arrays that grow by doubling use about a quarter more than they hold.
    var memoryBytes: Int {
        links * MemoryLayout<Link>.stride * 5 / 4 + pages.count * (Int(Self.revisionsPerPage) * 8 + 128)
    }

    private struct Page: Sendable {
        /// For each revision: 0 without a change, the ID of its only change, or the complement of the index of its last link.
        var heads = [Int64](repeating: 0, count: Int(ChangeLog.revisionsPerPage))
        var links: [Link] = []

        mutating func add(_ id: VersionID, at slot: Int, order: UInt32) {
            let head = heads[slot]
            guard head != 0 || order != 0 else { return heads[slot] = Int64(id.number) }
            if head > 0 { links.append(Link(id: VersionID(number: UInt64(head)), order: 0, next: -1)) }
            links.append(Link(id: id, order: order, next: Int32(head > 0 ? links.count - 1 : Int(~head))))
            heads[slot] = ~Int64(links.count - 1)
        }

        /// The changes of a revision, the last added first.
        func changes(at slot: Int) -> [Link] {
            let head = heads[slot]
            guard head <= 0 else { return [Link(id: VersionID(number: UInt64(head)), order: 0, next: -1)] }
            var (found, place) = ([Link](), Int(~head))
            while place >= 0 {
                found.append(links[place])
                place = Int(links[place].next)
            }
            return found
        }

        /// A revision may have millions of changes. They are usually in order already, and then only their IDs are copied.
        func orderedChanges(at slot: Int) -> [VersionID] {
            var (count, later, place) = (0, Int.max, Int(~heads[slot]))
            while place >= 0 {
                guard links[place].order < later else {
                    return changes(at: slot).sorted { $0.order < $1.order }.map(\.id)
                }
                (count, later, place) = (count + 1, Int(links[place].order), Int(links[place].next))
            }
            var ids = [VersionID](repeating: .none, count: count)
            place = Int(~heads[slot])
            for position in ids.indices.reversed() {
                (ids[position], place) = (links[place].id, Int(links[place].next))
            }
            return ids
        }
    }

    private struct Link: Sendable {
        var id: VersionID
        /// The position of the change within its revision.
        var order: UInt32
        /// The index of another change of the same revision; -1 for none.
        var next: Int32
    }

    mutating func note(_ id: VersionID, at revision: Int64, order: UInt32) {
        let (number, slot) = revision.quotientAndRemainder(dividingBy: Self.revisionsPerPage)
        var added = 0
        pages.change(UInt64(bitPattern: number), default: Page()) { page in
            added = -page.links.count
            page.add(id, at: Int(slot), order: order)
            added += page.links.count
        }
        links &+= added
    }

    /// The versions of a revision, in the order of their changes.
    func changes(at revision: Int64) -> [VersionID] {
        let (number, slot) = revision.quotientAndRemainder(dividingBy: Self.revisionsPerPage)
        guard revision > 0, let page = pages[UInt64(number)] else { return [] }
        let head = page.heads[Int(slot)]
        if head > 0 { return [VersionID(number: UInt64(head))] }
        return page.orderedChanges(at: Int(slot))
    }

    /// Removes revisions below the floor. Those in the floor's own page stay if they take little memory.
    mutating func forget(below floor: Int64) {
        let (number, first) = floor.quotientAndRemainder(dividingBy: Self.revisionsPerPage)
        for old in pages.keys(where: { old, _ in Int64(bitPattern: old) < number }) {
            links -= pages.remove(old)?.links.count ?? 0
        }
        guard let page = pages[UInt64(bitPattern: number)], page.links.count > Self.fewLinks,
            (0..<Int(first)).reduce(0, { $0 + page.changes(at: $1).count }) > page.links.count / 8
        else { return }
        var kept = Page()
        for slot in Int(first)..<page.heads.count {
            for link in page.changes(at: slot) { kept.add(link.id, at: slot, order: link.order) }
        }
        links -= page.links.count - kept.links.count
        pages.set(kept, for: UInt64(bitPattern: number))
    }

    /// Goes through the changes of a span of revisions, in their order.
    struct Cursor: Sendable {
        /// The pages that are left, the lowest last.
        private var pages: [UInt64]
        private var revision: Int64
        private let last: Int64
        private var changes: ArraySlice<VersionID> = []

        init(_ log: ChangeLog, from first: Int64, through last: Int64) {
            (revision, self.last) = (max(first, 0), last)
            let (lowest, highest) = (first / ChangeLog.revisionsPerPage, last / ChangeLog.revisionsPerPage)
            pages = log.pages.keys { number, _ in Int64(number) >= lowest && Int64(number) <= highest }.reversed()
        }

        /// Nil at the end.
        mutating func next(in log: ChangeLog) -> VersionID? {
            while changes.isEmpty, let page = pages.last {
                revision = max(revision, Int64(page) * ChangeLog.revisionsPerPage)
                guard revision <= last else { return nil }
                let only = log.pages[page]?.heads[Int(revision % ChangeLog.revisionsPerPage)] ?? 0
                if only < 0 { changes = log.changes(at: revision)[...] }
                revision += 1
                if revision % ChangeLog.revisionsPerPage == 0 { pages.removeLast() }
                if only > 0 { return VersionID(number: UInt64(only)) }
            }
            return changes.popFirst()
        }
    }
}
