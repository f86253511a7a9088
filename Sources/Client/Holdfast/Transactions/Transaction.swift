internal import EtcdAPI

/// Conditions and operations that are executed in one atomic step: all changes get the same revision, or none is made.
///
/// ```swift
/// let outcome = try await client.transaction {
///     $0.when(.unchanged("balance/ann", since: read.revision))
///     $0.then { $0.put("balance/ann", "90"); $0.put("balance/bob", "110") }
///     $0.otherwise { $0.get("balance/ann") }
/// }
/// ```
public struct Transaction: Sendable {
    var request = TxnRequest()
    /// The queue of each item that it adds.
    var queues: [WorkQueue] = []

    /// Adds conditions. All of them must be true for ``then(_:)`` to be executed.
    public mutating func when(_ conditions: Condition...) { request.compares += conditions.flatMap(\.compares) }

    /// Adds operations that are executed if all conditions are true.
    public mutating func then(_ build: (inout Operations) -> Void) {
        let added = requests(of: build)
        request.success += added
    }

    /// Adds operations that are executed if a condition is false.
    public mutating func otherwise(_ build: (inout Operations) -> Void) {
        let added = requests(of: build)
        request.failure += added
    }

    private mutating func requests(of build: (inout Operations) -> Void) -> [RequestOp] {
        var operations = Operations()
        build(&operations)
        queues += operations.queues
        return operations.requests
    }
}

extension Transaction {
    /// The operations of a transaction, in the order in which they are executed. A key cannot be put twice, or both put and deleted.
    public struct Operations: Sendable {
        var requests: [RequestOp] = []
        var queues: [WorkQueue] = []

        public mutating func put(_ key: Key, _ value: Value, lease: LeaseID? = nil) {
            let put = PutRequest(key: key.bytes, value: value.bytes, lease: lease?.number ?? 0)
            requests.append(RequestOp(request: .put(put)))
        }

        /// Reads keys. The result includes the changes of the operations before it.
        public mutating func get(_ range: KeyRange) {
            requests.append(RequestOp(request: .range(RangeRequest(key: range.start, rangeEnd: range.end))))
        }

        public mutating func delete(_ range: KeyRange) {
            requests.append(
                RequestOp(request: .deleteRange(DeleteRangeRequest(key: range.start, rangeEnd: range.end))))
        }
    }
}

extension Transaction {
    /// A condition on one key.
    public enum Condition: Hashable, Sendable {
        case exists(Key)
        case missing(Key)
        case value(Key, equals: Value)
        /// The key exists, and was last changed at this revision.
        case revision(Key, equals: Revision)
        /// The key exists, and was not changed after this revision, such as that of a ``Read``.
        case unchanged(Key, since: Revision)
        case comparison(Comparison)

        var compares: [Compare] {
            switch self {
            case .exists(let key): [Self.exists(key)]
            case .missing(let key): [Compare(result: .equal, target: .version, key: key.bytes, operand: .version(0))]
            case .value(let key, let value):
                [Compare(result: .equal, target: .value, key: key.bytes, operand: .value(value.bytes))]
            case .revision(let key, let revision):
                [Compare(result: .equal, target: .mod, key: key.bytes, operand: .modRevision(revision.number))]
            case .unchanged(let key, let revision):
                // A deleted key has revision 0, which is lower than any other: so check also that it exists.
                [
                    Self.exists(key),
                    Compare(
                        result: .less, target: .mod, key: key.bytes, operand: .modRevision(revision.next.number)),
                ]
            case .comparison(let comparison): [comparison.message]
            }
        }

        private static func exists(_ key: Key) -> Compare {
            Compare(result: .greater, target: .version, key: key.bytes, operand: .version(0))
        }
    }
}
