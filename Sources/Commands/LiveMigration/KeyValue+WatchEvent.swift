package import Holdfast
package import MVCC

extension MVCC.KeyValue {
    /// A deletion has version 0.
    package init(_ event: WatchEvent) {
        self.init(key: event.key.bytes, modified: MVCC.Revision(event.revision.number))
        guard case .put(let pair, _) = event else { return }
        (value, created, version) = (pair.value.bytes, MVCC.Revision(pair.created.number), pair.version)
        lease = MVCC.LeaseID(pair.lease?.number ?? 0)
    }
}
