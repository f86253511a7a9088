internal import MVCC

/// A key of the registries that records that a key `NAME/LEASE` is an entry of the lock `NAME`.
///
/// etcd's lock clients create their keys without a value. After a put the key no longer shows that, so the mark is
/// created just before the first put, at a revision of its own. It is deleted just after the key.
package enum LockKeyMark {
    package static let prefix = SystemKeyspace.prefix + Array("lock-key/".utf8)

    /// The key that a mark is for; nil for other keys.
    static func key(markedBy mark: [UInt8]) -> [UInt8]? {
        mark.starts(with: prefix) ? Array(mark.dropFirst(prefix.count)) : nil
    }
}
