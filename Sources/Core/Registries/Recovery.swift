internal import Bytes
package import MVCC

/// The time after a restore or a takeover in which former holders may still be working. Nothing is granted that they may have had.
///
/// It lasts while its key exists. The value is the cluster time at which a ``Deadline`` deletes it.
public enum Recovery {
    public static let key = SystemKeyspace.prefix + Array("recovery".utf8)

    /// The default TTL of the clients. Holds that began after the backup are not recorded anywhere.
    public static let millisecondsMin: UInt64 = 10_000

    package static let itemsWait = RegistryError(
        .busy, "after a restore or a takeover, items wait until their former workers must have stopped")

    public static func end(in value: [UInt8]) -> UInt64 { value.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }

    /// Begins a recovery. If the keys already have one that ends later, it is not shortened.
    package static func beginning(at time: UInt64, milliseconds: UInt64, in store: StoreView) -> PutOperation {
        let end = Lease.deadline(TimeToLive(milliseconds: max(milliseconds, millisecondsMin)), from: time)
        var value: [UInt8] = []
        value.appendBigEndian(max(end, store.get(key).map { Self.end(in: $0.value) } ?? 0))
        return PutOperation(key: key, value: value)
    }
}
