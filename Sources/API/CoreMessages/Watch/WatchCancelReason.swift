/// Why a watch could not be created, with the texts that clients look for.
///
/// If the permission is missing, the reason is ``EtcdError/rpcText`` instead. If the watch starts before the compacted revision, there is
/// no reason, only that revision.
public enum WatchCancelReason: String, CaseIterable, Hashable, Sendable {
    case emptyRange = "mvcc: watcher range is empty"
    case duplicateID = "mvcc: duplicate watch ID provided on the WatchStream"
    /// For a negative start revision.
    case negativeStart = "etcdserver: mvcc: required revision has been compacted"
}
