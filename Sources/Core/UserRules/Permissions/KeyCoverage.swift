package import MVCC

/// The union of key ranges, as ascending intervals with gaps between them.
package struct KeyCoverage: Hashable, Sendable {
    private struct Interval: Hashable, Sendable {
        var start: [UInt8]
        var end: Bound

        var range: KeyRange { if case .key(let end) = end { KeyRange(key: start, end: end) } else { .from(start) } }
    }

    /// The exclusive end of an interval.
    private enum Bound: Hashable, Comparable, Sendable {
        case key([UInt8])
        case never

        init(_ range: KeyRange) {
            if range.isOpenEnded {
                self = .never
            } else if range.isSingleKey {
                // The next possible key is the same key with a zero byte appended.
                self = .key(range.key + [0])
            } else {
                self = .key(range.end)
            }
        }

        static func < (a: Self, b: Self) -> Bool {
            switch (a, b) {
            case (.key(let a), .key(let b)): KeyRange.precedes(a, b)
            case (.key, .never): true
            case (.never, _): false
            }
        }
    }

    private var intervals: [Interval] = []

    init() {}

    /// Ranges must not be empty.
    init(_ ranges: [KeyRange]) {
        for range in ranges.sorted(by: { KeyRange.precedes($0.key, $1.key) }) {
            let end = Bound(range)
            if let last = intervals.last, .key(range.key) <= last.end {
                intervals[intervals.count - 1].end = max(last.end, end)
            } else {
                intervals.append(Interval(start: range.key, end: end))
            }
        }
    }

    /// The intervals, in ascending order.
    var ranges: [KeyRange] { intervals.map(\.range) }

    func contains(_ key: [UInt8]) -> Bool { interval(containing: key) != nil }

    package func range(containing key: [UInt8]) -> KeyRange? { interval(containing: key)?.range }

    private func interval(containing key: [UInt8]) -> Interval? {
        var (low, high) = (0, intervals.count)
        while low < high {
            let middle = (low + high) / 2
            if KeyRange.precedes(key, intervals[middle].start) { high = middle } else { low = middle + 1 }
        }
        return low > 0 && .key(key) < intervals[low - 1].end ? intervals[low - 1] : nil
    }

    /// Whether the union of `coverages` contains every possible key of `range`. A range that ends before it begins is never contained.
    /// For one that ends where it begins, its first key must be contained.
    static func contains(_ range: KeyRange, in coverages: [KeyCoverage]) -> Bool {
        let wanted = Bound(range)
        guard .key(range.key) <= wanted else { return false }
        var reached = range.key
        while true {
            // Intervals that start later cannot contain the key that was reached. Of those that contain it,
            // the one that extends farthest is always the best choice.
            guard let end = coverages.compactMap({ $0.interval(containing: reached)?.end }).max() else { return false }
            if wanted <= end { return true }
            guard case .key(let key) = end else { return true }
            reached = key
        }
    }
}
