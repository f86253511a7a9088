internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

extension LibraryCallWorkload {
    /// A consumer must commit the last message of a quiet topic, also if its requests time out long before its session.
    func consumeOne(_ worker: Worker) async throws {
        let (name, window) = ("library-\(worker.name)", worker.beginWindow())
        guard let key = Coordination.Topic(Array(name.utf8))?.key(ofConsumer: Array("reader".utf8)) else { return }
        try await worker.client.topic(name).createIfMissing()
        let offset = try await worker.client.topic(name).publish("")
        var configuration = worker.client.configuration
        configuration.requestTimeout = .milliseconds(400)
        uncommitted.change { $0 += 1 }
        defer { uncommitted.change { $0 -= 1 } }
        try await withThrowingTaskGroup(of: Void.self) { [configuration] group in
            group.addTask {
                try await HoldfastClient.connected(with: configuration) { client in
                    try await client.topic(name).consume(as: "reader", timeToLive: .seconds(20)) { _ in
                        try await worker.pause(upTo: .seconds(4))
                    }
                }
            }
            group.addTask {
                while let keys = window.history?.keys, keys[key, at: keys.last]?.consumerOffset ?? 0 <= offset {
                    try await worker.client.clock.sleep(for: .milliseconds(500))
                }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }
}

extension MVCC.KeyValue {
    /// The offset that the key of a topic's consumer stores.
    var consumerOffset: Int64 { value.prefix(8).reduce(0) { $0 << 8 | Int64($1) } }
}
