internal import Bytes
package import MVCC

/// Keys that their registry treats as deleted, and that a ``Sweep`` deletes: all with a prefix, or the first of them.
///
///     value of the record: keys that are deleted so far · bytes of their values (8 bytes each) · end
package struct HiddenKeys {
    /// What a sweep has deleted.
    package struct Progress {
        package var keys: UInt64 = 0
        package var bytes: UInt64 = 0

        package init(_ record: [UInt8] = []) {
            keys = record.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
            bytes = record.dropFirst(8).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        }
    }

    package static let records = Sweep.Kind.keys.prefix

    private let prefix: [UInt8]
    /// What follows the prefix in the first key that is not hidden; empty if all are.
    private var end: [UInt8] = []
    private var progress = Progress()
    private var isStored = false

    private init(_ prefix: [UInt8]) { self.prefix = prefix }

    /// Nil if no keys with this prefix are hidden.
    package init?(below prefix: [UInt8], in store: StoreView) {
        self.init(prefix)
        guard let record = store.get(sweep.key)?.value else { return nil }
        (end, progress, isStored) = (Array(record.dropFirst(16)), Progress(record), true)
    }

    /// Hides further keys, in addition to those that are hidden already.
    ///
    /// - Parameter key: the first key with the prefix that stays; nil if none does.
    package init(below prefix: [UInt8], before key: [UInt8]? = nil, adding store: StoreView) {
        self = Self(below: prefix, in: store) ?? Self(prefix)
        end = Array(key?.dropFirst(prefix.count) ?? [])
    }

    package var range: KeyRange { end.isEmpty ? .prefix(prefix) : KeyRange(key: prefix, end: prefix + end) }

    private var sweep: Sweep { Sweep(.keys, Array(prefix.dropFirst(SystemKeyspace.prefix.count))) }

    /// The changes that delete the first of the keys, and leave the others to the sweep.
    package func deleting(atMost keysMax: Int, in store: StoreView) -> [MVCC.Operation] {
        var (piece, keys, bytes, hasRest) = (range, 0, 0, false)
        store.scan(range) { key, value in
            guard keys < keysMax, bytes < RegistryBounds.bytesAtOnce else {
                (piece.end, hasRest) = (Array(key), true)
                return false
            }
            (keys, bytes) = (keys + 1, bytes + value.count)
            return true
        }
        let deletion = MVCC.Operation.deleteRange(DeleteRangeOperation(piece))
        guard hasRest else { return isStored ? [deletion, sweep.deletion] : [deletion] }
        var record: [UInt8] = []
        record.appendBigEndian(progress.keys &+ UInt64(keys))
        record.appendBigEndian(progress.bytes &+ UInt64(bytes))
        return [deletion, .put(PutOperation(key: sweep.key, value: record + end))]
    }
}
