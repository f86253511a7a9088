internal import EtcdAPI

/// A queue of items, oldest first, each of which one client takes. Get it with ``HoldfastClient/queue(_:)``.
///
/// Taking an item removes it from the queue. If an item must not be lost when the client fails,
/// take it under ``HoldfastClient/withLock(_:_:waitAtMost:label:timeToLive:_:)``, or use a ``Topic`` with a consumer.
public struct WorkQueue: Sendable {
    let items: Key
    let client: HoldfastClient

    public func put(_ value: Value) async throws(HoldfastError) {
        let name = String(UInt64.random(in: .min ... .max), radix: 16)
        try await client.put(Key("\(items)\(name)"), value)
    }

    /// Takes the oldest item, and waits if there is none.
    public func take() async throws -> Value {
        while true {
            let oldest = try await oldest()
            guard let item = oldest.content else {
                try await client.withWatch(of: .prefix(items), after: oldest.revision) { changes in
                    for try await batch in changes where !batch.events.isEmpty { return }
                }
                continue
            }
            let outcome = try await client.transaction {
                $0.when(.revision(item.key, equals: item.modified))
                $0.then { $0.delete(.key(item.key)) }
            }
            if outcome.isSuccess { return item.value }
        }
    }

    private func oldest() async throws(HoldfastError) -> Read<KeyValue?> {
        let range = KeyRange.prefix(items)
        var request = RangeRequest(key: range.start, rangeEnd: range.end)
        (request.sortTarget, request.sortOrder, request.limit) = (.create, .ascend, 1)
        let response: RangeResponse = try await client.read(.kvRange, request)
        return Read(response.kvs.first.map(KeyValue.init), at: client.revision(response.header))
    }
}

extension HoldfastClient {
    /// The queue whose items are the keys below this name.
    public func queue(_ name: Key) -> WorkQueue { WorkQueue(items: Key("\(name)/"), client: self) }
}
