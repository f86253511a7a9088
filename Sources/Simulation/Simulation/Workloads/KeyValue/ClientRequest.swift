internal import Coordination
internal import MVCC
internal import Replica

/// A request of a simulated client.
enum ClientRequest {
    case put(key: [UInt8], value: [UInt8])
    case delete(key: [UInt8])
    case deletePrefix([UInt8])
    /// Writes if the key was last changed at this revision, or, for 0, if it does not exist. Otherwise reads it.
    case swap(key: [UInt8], expected: Int64, value: [UInt8])
    /// Writes both keys in one revision if the first one was last changed at this revision, and reads each after its write.
    case putBoth([UInt8], [UInt8], expected: Int64, value: [UInt8])
    case get(key: [UInt8])
    case list(prefix: [UInt8])
    /// A read of the member's own state, however old that is.
    case localGet(key: [UInt8])
    case localList(prefix: [UInt8])
    /// A linearizable read at an older revision.
    case getAt(key: [UInt8], revision: Int64)
    case compact(revision: Int64)
    /// Requests a client ID, with which the client numbers its writes.
    case open
    /// Removes client IDs or request IDs.
    case reclaim(Reclaim)

    /// The query of a read.
    var query: RangeQuery? {
        switch self {
        case .get(let key), .localGet(let key): RangeQuery(KeyRange(key: key))
        case .list(let prefix), .localList(let prefix): RangeQuery(.prefix(prefix))
        case .getAt(let key, let revision): RangeQuery(KeyRange(key: key), revision: Revision(revision))
        case .put, .delete, .deletePrefix, .swap, .putBoth, .compact, .open, .reclaim: nil
        }
    }

    var isLocal: Bool {
        switch self {
        case .localGet, .localList: true
        case .put, .delete, .deletePrefix, .swap, .putBoth, .get, .list, .getAt, .compact, .open, .reclaim: false
        }
    }

    /// Whether the request writes a value that no other request writes.
    var isIdentified: Bool {
        switch self {
        case .put, .swap, .putBoth: true
        case .delete, .deletePrefix, .get, .list, .localGet, .localList, .getAt, .compact, .open, .reclaim: false
        }
    }

    /// Whether the request changes nothing that users of the store can read.
    var isAboutRequestIDs: Bool {
        switch self {
        case .open, .reclaim: true
        default: false
        }
    }

    /// The command of a write; nil for reads.
    var command: Command? {
        switch self {
        case .put(let key, let value): .put(PutOperation(key: key, value: value, returnsPrevious: true))
        case .delete(let key): .deleteRange(DeleteRangeOperation(KeyRange(key: key), returnsPrevious: true))
        case .deletePrefix(let prefix): .deleteRange(DeleteRangeOperation(.prefix(prefix)))
        case .swap(let key, let expected, let value):
            .transaction(
                Transaction(
                    comparisons: [Comparison(KeyRange(key: key), .equal, .modified(Revision(expected)))],
                    success: [.put(PutOperation(key: key, value: value))],
                    failure: [.range(RangeQuery(KeyRange(key: key)))]))
        case .putBoth(let first, let second, let expected, let value):
            .transaction(
                Transaction(
                    comparisons: [Comparison(KeyRange(key: first), .equal, .modified(Revision(expected)))],
                    success: [
                        .put(PutOperation(key: first, value: value)), .range(RangeQuery(KeyRange(key: first))),
                        .put(PutOperation(key: second, value: value)), .range(RangeQuery(KeyRange(key: second))),
                    ]))
        case .compact(let revision): .compact(Compaction(revision: Revision(revision)))
        case .open: .operation(.open)
        case .reclaim(let reclaim): .policy(.reclaim(reclaim))
        case .get, .list, .localGet, .localList, .getAt: nil
        }
    }

    /// A short form for traces.
    var text: String {
        func name(_ key: [UInt8]) -> String { String(decoding: key, as: UTF8.self) }
        return switch self {
        case .put(let key, _): "put \(name(key))"
        case .delete(let key): "delete \(name(key))"
        case .deletePrefix(let prefix): "delete \(name(prefix))*"
        case .swap(let key, let expected, _): "swap \(name(key)) if \(expected)"
        case .putBoth(let first, let second, let expected, _): "put \(name(first)) and \(name(second)) if \(expected)"
        case .get(let key): "get \(name(key))"
        case .list(let prefix): "list \(name(prefix))*"
        case .localGet(let key): "local get \(name(key))"
        case .localList(let prefix): "local list \(name(prefix))*"
        case .getAt(let key, let revision): "get \(name(key)) at \(revision)"
        case .compact(let revision): "compact \(revision)"
        case .open: "open"
        case .reclaim(let reclaim): "remove \(reclaim)"
        }
    }
}
