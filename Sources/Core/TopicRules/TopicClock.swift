internal import Bytes
package import MVCC
internal import Registries

/// The clock by which messages age: cluster time, minus the lead that a second site's cluster time had over the first
/// site's at a takeover.
package enum TopicClock {
    private static let key = SystemKeyspace.prefix + Array("topic-clock".utf8)

    static func milliseconds(at time: UInt64, in store: StoreView) -> UInt64 {
        // A takeover raises the revision, so other stores need no lookup.
        let behind = store.revision.number < RevisionJumps.restoreRaiseMin ? 0 : nanosecondsBehind(in: store)
        return (time - min(time, behind)) / 1_000_000
    }

    package static func settingBack(by nanoseconds: UInt64, in store: StoreView) -> PutOperation {
        var value: [UInt8] = []
        value.appendBigEndian(min(nanosecondsBehind(in: store), .max - nanoseconds) + nanoseconds)
        return PutOperation(key: key, value: value)
    }

    private static func nanosecondsBehind(in store: StoreView) -> UInt64 {
        store.get(key)?.value.reduce(0) { $0 << 8 | UInt64($1) } ?? 0
    }
}
