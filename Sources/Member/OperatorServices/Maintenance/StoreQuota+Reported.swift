public import MVCC
public import ServiceCore

/// The sizes for the status and the metrics. They are never 0, because etcd never reports 0, and its clients and alerts
/// divide by them.
extension StoreQuota {
    public func reportedBytes(of view: StoreView) -> Int { max(bytes(of: view), 1) }

    /// -1 for no limit, as in `--quota-backend-bytes`.
    public var reportedBytesMax: Int { bytesMax ?? -1 }
}
