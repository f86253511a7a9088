internal import Bytes
internal import EtcdAPI
internal import Protobuf

/// Keys that represent a session: its candidate in an election, or its place at a barrier. Each call of a session uses
/// the same key, and the create revision distinguishes the calls.
extension Session {
    /// Creates the key, and returns its create revision. After an error no key remains. After success the caller must
    /// call `giveUp` or `forget`.
    func attach(_ key: Key, _ value: Value) async throws(HoldfastError) -> Revision {
        let subject = subject(key)
        try names.take(subject)
        do throws(HoldfastError) {
            try await awaitCleanups(of: subject)
            return try await create(key, value)
        } catch {
            await settle(subject, after: error) { () throws(HoldfastError) in try await delete(key) { true } }
            repeatIfUnsettled(subject, after: error) { () throws(HoldfastError) in
                try await delete(key) { !names.has(subject) }
            }
            forget(key)
            throw error
        }
    }

    /// A key that exists is left from an earlier call. It is not adopted, because its token may have been used.
    private func create(_ key: Key, _ value: Value) async throws(HoldfastError) -> Revision {
        while true {
            let outcome = try await client.transaction {
                $0.when(.missing(key))
                $0.then { $0.put(key, value, lease: lease) }
                // This branch must change nothing, because the request may be delayed and arrive during a later call.
                $0.otherwise { $0.get(.key(key)) }
            }
            switch outcome {
            case .succeeded(let revision, _): return revision
            case .otherwise(_, let responses):
                guard case .get(let found)? = responses.first, let old = found.first else {
                    throw HoldfastError(.failed, .notApplied, "invalid response from the member")
                }
                _ = try await client.write(.kvTxn, deletion(of: key, created: old.created))
            }
        }
    }

    func giveUp(_ key: Key, created: Revision) async {
        invariant(names.has(subject(key)), "no later call has the key before its deletion is queued")
        await giveUp(subject(key), .kvTxn, deletion(of: key, created: created))
        forget(key)
    }

    /// Releases the key's name for later calls. Use it when the caller has deleted the key itself.
    func forget(_ key: Key) { names.release(subject(key)) }

    func deletion(of key: Key, created: Revision) -> TxnRequest {
        var transaction = Transaction()
        transaction.when(.comparison(Transaction.Comparison(key, .equal, .created(created))))
        transaction.then { $0.delete(.key(key)) }
        return transaction.request
    }

    private func subject(_ key: Key) -> String { "key \(client.absolute(key))" }

    /// Reads the key, and deletes it if `isAbandoned` returns true after the read. It continues when the task is
    /// cancelled.
    private func delete(_ key: Key, if isAbandoned: () -> Bool) async throws(HoldfastError) {
        guard let found = try await readInCleanup(key), isAbandoned() else { return }
        try await writeInCleanup(.kvTxn, deletion(of: key, created: found.created))
    }

    func readInCleanup(_ key: Key) async throws(HoldfastError) -> KeyValue? {
        let request = CallRequest(
            method: .kvRange, message: RangeRequest(key: client.absolute(key).bytes).encoded(), timeout: cleanupTime,
            grants: .none)
        let response: RangeResponse = try client.decode(await client.runtime.perform(request, isFinal: true))
        return response.kvs.first.map(KeyValue.init)
    }
}
