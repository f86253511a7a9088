internal import HoldfastAPI
internal import MVCC

/// Finds the change feed that is furthest behind. It reads a part of the feeds at a time, so their number has no limit that one user could fill.
struct FeedScan {
    /// The lowest position in the last complete pass, among the feeds whose history is kept.
    private var last: Revision?
    private var hasCompletePass = false
    /// The lowest position in the current pass, and the key at which the pass continues.
    private var current: Revision?
    private var next = FeedPosition.prefix

    private(set) var lag: Int64 = 0

    /// Nil if no feed needs history.
    var oldest: Revision? { [last, current].compactMap { $0 }.min() }

    /// The highest revision, up to `target`, to which the store can be compacted without affecting a feed.
    func limit(for target: Revision) -> Revision { hasCompletePass ? min(target, oldest ?? target) : .zero }

    /// - Parameter history: the ID of the store's history. A position of another history needs no revisions of this
    ///   one.
    mutating func advance(on view: StoreView, history: UInt64 = 0, feedsMax: Int = FeedPosition.feedsMax) {
        let floor = max(view.compacted.number, view.revision.number - FeedPosition.revisionsKeptMax)
        var (count, rest) = (0, [UInt8]?.none)
        view.scan(KeyRange(key: next, end: KeyRange.prefix(FeedPosition.prefix).end)) { key, value in
            guard count < feedsMax else {
                rest = Array(key)
                return false
            }
            count += 1
            if let position = FeedPosition.revision(in: value), (floor...view.revision.number).contains(position),
                case let owner = FeedPosition.history(in: value),
                owner == 0 || owner == UInt32(truncatingIfNeeded: history)
            {
                current = min(current ?? view.revision, Revision(position))
            }
            return true
        }
        next = rest ?? FeedPosition.prefix
        if rest == nil { (last, current, hasCompletePass) = (current, nil, true) }
        lag = oldest.map { view.revision.number - $0.number } ?? 0
    }
}

extension ServiceHost {
    /// The lag of the slowest feed whose history is kept, as measured within the last second.
    public var feedLag: Int64 { feeds.lag }
}
