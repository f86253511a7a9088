internal import HoldfastAPI
public import MVCC

extension StoreView {
    /// The lowest position of the change feeds whose history is kept; nil if there is no such feed.
    public var oldestFeedPosition: Revision? {
        let floor = max(compacted.number, revision.number - FeedPosition.revisionsKeptMax)
        var (oldest, count) = (Revision?.none, 0)
        scan(.prefix(FeedPosition.prefix)) { _, value in
            if let position = FeedPosition.revision(in: value), (floor...revision.number).contains(position) {
                oldest = min(oldest ?? revision, Revision(position))
            }
            count += 1
            return count < FeedPosition.feedsMax
        }
        return oldest
    }
}
