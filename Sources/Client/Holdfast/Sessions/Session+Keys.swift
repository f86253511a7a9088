internal import EtcdAPI
internal import Protobuf

/// Keys that stand for a session: its candidate in an election, or its place at a barrier. Each call of a session uses the same key,
/// and the create revision tells them apart.
extension Session {
    /// Writes the key, and returns its create revision. After an error no key stays.
    func attach(_ key: Key, _ value: Value) async throws(HoldfastError) -> Revision {
        try await awaitCleanups(of: subject(key))
        let outcome: Transaction.Outcome
        do {
            outcome = try await client.transaction {
                $0.when(.missing(key))
                $0.then { $0.put(key, value, lease: lease) }
                // On etcd a write of an earlier call can arrive after its cleanup.
                $0.otherwise {
                    $0.put(key, value, lease: lease)
                    $0.get(.key(key))
                }
            }
        } catch {
            await settle(subject(key), after: error) { () throws(HoldfastError) in
                guard let created = try await createRevision(of: key) else { return }
                try await writeInCleanup(.kvTxn, deletion(of: key, created: created))
            }
            throw error
        }
        switch outcome {
        case .succeeded(let revision, _): return revision
        case .otherwise(let revision, let responses):
            guard case .get(let found)? = responses.last, let mine = found.first else { return revision }
            return mine.created
        }
    }

    func giveUp(_ key: Key, created: Revision) async {
        await giveUp(subject(key), .kvTxn, deletion(of: key, created: created))
    }

    func deletion(of key: Key, created: Revision) -> TxnRequest {
        var transaction = Transaction()
        transaction.when(.comparison(Transaction.Comparison(key, .equal, .created(created))))
        transaction.then { $0.delete(.key(key)) }
        return transaction.request
    }

    private func subject(_ key: Key) -> String { "key \(client.absolute(key))" }

    /// Unlike `get`, it goes on when the task is cancelled.
    private func createRevision(of key: Key) async throws(HoldfastError) -> Revision? {
        let request = CallRequest(
            method: .kvRange, message: RangeRequest(key: client.absolute(key).bytes).encoded(), timeout: cleanupTime,
            grants: FencingContext())
        let response: RangeResponse = try client.decode(await client.runtime.perform(request, isFinal: true))
        return response.kvs.first.map { Revision($0.createRevision) }
    }
}
