internal import Bytes

/// A key of a range that is compared.
package struct RangeEntry: Hashable, Sendable {
    package var key: [UInt8]
    package var value: [UInt8]
    /// The revision of the last change; 0 if the source has no revisions.
    package var modified: Int64
    /// 0 if the key has no lease.
    package var lease: Int64
    /// False if the source lists only the revision of the key.
    var hasValue = true

    package init(key: [UInt8], value: [UInt8], modified: Int64 = 0, lease: Int64 = 0) {
        (self.key, self.value, self.modified, self.lease) = (key, value, modified, lease)
    }
}

/// How the actual range differs from the expected one at one key.
package enum RangeDifference: Hashable, Sendable {
    /// Only the expected range has the key.
    case missing(RangeEntry)
    /// Only the actual range has the key.
    case extra(RangeEntry)
    case changed(expected: RangeEntry, actual: RangeEntry)

    package var key: [UInt8] {
        switch self {
        case .missing(let entry), .extra(let entry), .changed(let entry, _): entry.key
        }
    }

    var expected: RangeEntry? {
        switch self {
        case .missing(let entry), .changed(let entry, _): entry
        case .extra: nil
        }
    }

    var actual: RangeEntry? {
        switch self {
        case .extra(let entry), .changed(_, let entry): entry
        case .missing: nil
        }
    }
}

/// Compares two ranges whose keys arrive in ascending order, in pages. It holds at most one page of each.
///
///     while let side = comparison.needs { differences += try comparison.receive(nextPage(of: side), of: side) }
package struct RangeComparison: Sendable {
    package enum Side: Hashable, Sendable { case expected, actual }

    /// A key was not greater than the key before it.
    struct OrderError: Error, Hashable {
        var side: Side
        var key: [UInt8]
        var previous: [UInt8]
    }

    /// The keys that have been compared so far.
    package struct Counts: Hashable, Sendable {
        var same = 0
        package var missing = 0
        var extra = 0
        var changed = 0

        var differences: Int { missing + extra + changed }
        package var keys: Int { same + differences }
    }

    private struct Input {
        var rest: ArraySlice<RangeEntry> = []
        var lastKey: [UInt8]?
        var hasEnded = false

        var needsPage: Bool { rest.isEmpty && !hasEnded }
    }

    private(set) var counts = Counts()
    private var expected = Input()
    private var actual = Input()
    private let isSame: @Sendable (_ expected: RangeEntry, _ actual: RangeEntry) -> Bool

    /// - Parameter isSame: whether two entries with the same key agree. By default their values decide.
    package init(
        isSame: @escaping @Sendable (_ expected: RangeEntry, _ actual: RangeEntry) -> Bool = { $0.value == $1.value }
    ) {
        self.isSame = isSame
    }

    /// The side whose next page is needed; nil when all keys have been compared.
    var needs: Side? { expected.needsPage ? .expected : actual.needsPage ? .actual : nil }

    /// Takes the next page of the side in ``needs``, and returns the differences that are certain now, in ascending order.
    ///
    /// - Parameter page: nil at the end of the side. An empty page is not the end.
    mutating func receive(_ page: [RangeEntry]?, of side: Side) throws(OrderError) -> [RangeDifference] {
        invariant(side == needs, "a side delivers a page only when its previous one has been compared")
        var input = side == .expected ? expected : actual
        for entry in page ?? [] {
            if let previous = input.lastKey, !previous.lexicographicallyPrecedes(entry.key) {
                throw OrderError(side: side, key: entry.key, previous: previous)
            }
            input.lastKey = entry.key
        }
        (input.rest, input.hasEnded) = ((page ?? [])[...], page == nil)
        if side == .expected { expected = input } else { actual = input }
        var differences: [RangeDifference] = []
        while needs == nil, !(expected.rest.isEmpty && actual.rest.isEmpty) {
            if let difference = compareFirstKey() { differences.append(difference) }
        }
        return differences
    }

    private mutating func compareFirstKey() -> RangeDifference? {
        let (wanted, found) = (expected.rest.first, actual.rest.first)
        if let wanted, let found, wanted.key == found.key {
            expected.rest.removeFirst()
            actual.rest.removeFirst()
            guard !isSame(wanted, found) else {
                counts.same += 1
                return nil
            }
            counts.changed += 1
            return .changed(expected: wanted, actual: found)
        }
        if let wanted, found.map({ wanted.key.lexicographicallyPrecedes($0.key) }) ?? true {
            counts.missing += 1
            return .missing(expected.rest.removeFirst())
        }
        counts.extra += 1
        return .extra(actual.rest.removeFirst())
    }
}
