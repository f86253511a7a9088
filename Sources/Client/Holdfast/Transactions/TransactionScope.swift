internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

extension HoldfastClient {
    /// Runs `body` as a serializable transaction: its writes take effect in one step, and only if nothing that it has read has changed.
    ///
    /// All reads see one revision, and the transaction's own writes. If another client has changed a key that was read, or has added a key to a
    /// range that was read or deleted one from it, `body` runs again. So `body` should have no other effects. If it throws, nothing is written.
    ///
    /// A transaction can read 16,384 keys, and write as many as `--max-txn-ops` allows: 128 by default. On etcd that limit applies to reads too.
    ///
    /// - Parameter attempts: how often `body` runs at most. Then the call fails with ``HoldfastError/Code/conflict``, and nothing is written.
    @discardableResult @_disfavoredOverload
    public func transaction<Result>(
        attempts: Int = 50, isolation: isolated (any Actor)? = #isolation,
        _ body: (TransactionScope) async throws -> Result
    ) async throws -> Result {
        try await transaction(attempts: attempts, sentBy: nil, body)
    }

    /// - Parameter carrier: makes the request of which the transaction is a part.
    func transaction<Result>(
        attempts: Int = 50, sentBy carrier: TransactionScope.Carrier?, isolation: isolated (any Actor)? = #isolation,
        _ body: (TransactionScope) async throws -> Result
    ) async throws -> Result {
        for attempt in 0..<max(1, attempts) {
            // Random pauses let one of many competing clients finish.
            if attempt > 1 { try await pause(for: .milliseconds(1 << min(attempt, 8)).randomPart(atLeast: 0)) }
            let scope = TransactionScope(self)
            do {
                let result = try await body(scope)
                if try await scope.commit(by: carrier) { return result }
            } catch {
                guard scope.wasCompacted else { throw error }
            }
        }
        throw HoldfastError(
            .conflict, .notApplied,
            "other clients changed what the transaction had read, in each of \(max(1, attempts)) attempts")
    }
}

/// One attempt of ``HoldfastClient/transaction(attempts:isolation:_:)``. Its writes wait here until the closure returns.
public final class TransactionScope: Sendable {
    /// Returns false if the comparisons fail.
    typealias Carrier = @Sendable (TxnRequest, HoldfastClient) async throws(HoldfastError) -> Bool

    private enum Write {
        case put(Value, LeaseID?)
        case delete
    }

    private struct State {
        /// Set by the first read.
        var revision: Revision?
        /// The cursor of that revision. Without it, the revisions could be compared with those of another history.
        var cursor: ReaderCursor?
        /// The last change of each key that was read; 0 for a missing key.
        var keys: [Key: Revision] = [:]
        /// The results of reads of single keys, which a second read at the same revision would only repeat.
        var found: [Key: [KeyValue]] = [:]
        var ranges: [KeyRange] = []
        var writes: [Key: Write] = [:]
        var published = PublishRequest()
        /// The offset of the first message, after the commit.
        var offset: Int64?
        var wasCompacted = false
        var problem: HoldfastError?
    }

    let client: HoldfastClient
    private let state = Mutex(State())

    fileprivate init(_ client: HoldfastClient) { self.client = client }

    /// Reads a value; nil if the key does not exist.
    public func get(_ key: some KeyConvertible) async throws(HoldfastError) -> Value? {
        try await range(.key(key.asKey)).first?.value
    }

    /// Reads keys in ascending order. A key that this transaction has put has the revisions 0.
    public func range(_ range: KeyRange) async throws(HoldfastError) -> [KeyValue] {
        let stored = try await read(range)
        return state.withLock { state in
            if case .key(let key) = range.form {
                state.keys[key] = Revision(0)
                state.found[key] = stored
            } else {
                state.ranges.append(range)
            }
            for keyValue in stored { state.keys[keyValue.key] = keyValue.modified }
            let own = state.writes.filter { range.contains($0.key) }
            guard !own.isEmpty else { return stored }
            let added = own.compactMap { key, write -> KeyValue? in
                guard case .put(let value, let lease) = write else { return nil }
                return KeyValue(EtcdAPI.KeyValue(key: key.bytes, value: value.bytes, lease: lease?.number ?? 0))
            }
            return (stored.filter { own[$0.key] == nil } + added).sorted { $0.key < $1.key }
        }
    }

    private func read(_ range: KeyRange) async throws(HoldfastError) -> [KeyValue] {
        if case .key(let key) = range.form, let found = state.withLock({ $0.found[key] }) { return found }
        let (known, cursor) = state.withLock { ($0.revision, ($0.cursor ?? client.reader)?.copy() ?? ReaderCursor()) }
        let found: Read<[KeyValue]>
        do throws(HoldfastError) {
            found = try await client.reading(cursor).list(range, limit: ReadSet.comparisonsMax + 1, at: known)
        } catch {
            if error.code == .compacted || isOwnGap(error) { state.withLock { $0.wasCompacted = true } }
            throw error
        }
        guard found.content.count <= ReadSet.comparisonsMax else { throw Self.tooManyReads }
        let revision = state.withLock { state in
            if state.revision == nil { (state.revision, state.cursor) = (found.revision, cursor) }
            return state.revision
        }
        // Another first read, in a child task, has chosen the revision meanwhile.
        return revision == found.revision ? found.content : try await read(range)
    }

    /// Whether the cluster was restored or set back during this attempt. The next one reads what is there then.
    private func isOwnGap(_ error: HoldfastError) -> Bool {
        error.isOfOtherHistory && error.outcome == .notApplied && client.reader == nil
    }

    private static let tooManyReads = HoldfastError(
        .limit, .notApplied,
        "a transaction can read at most \(ReadSet.comparisonsMax) keys and ranges: read a smaller range")

    public func put(_ key: some KeyConvertible, _ value: some ValueConvertible, lease: LeaseID? = nil) {
        let (key, value) = (key.asKey, value.asValue)
        state.withLock { $0.writes[key] = .put(value, lease) }
    }

    public func delete(_ key: some KeyConvertible) {
        let key = key.asKey
        state.withLock { $0.writes[key] = .delete }
    }

    /// A message that a transaction publishes.
    public struct PendingMessage: Sendable {
        fileprivate let scope: TransactionScope
        fileprivate let place: Int

        /// Nil until the transaction has committed.
        public var offset: Int64? { scope.state.withLock { $0.offset }.map { $0 + Int64(place) } }
    }

    /// Appends a message to a topic, in the same step as the writes.
    ///
    /// A transaction can publish up to 1,024 messages, all to one topic. `--max-txn-ops` then limits its reads too.
    @discardableResult
    public func publish(_ message: some ValueConvertible, to topic: String) -> PendingMessage {
        let bytes = message.asValue.bytes
        return state.withLock { state in
            if !state.published.payloads.isEmpty, !state.published.topic.utf8.elementsEqual(topic.utf8) {
                state.problem =
                    state.problem
                    ?? HoldfastError(.invalidArgument, .notApplied, "a transaction can publish to only one topic")
            }
            state.published.topic = topic
            state.published.payloads.append(bytes)
            return PendingMessage(scope: self, place: state.published.payloads.count - 1)
        }
    }

    /// Makes the commit fail with this error.
    func reject(_ problem: HoldfastError) { state.withLock { $0.problem = $0.problem ?? problem } }

    /// Whether a read has failed because the revision of the transaction is gone.
    fileprivate var wasCompacted: Bool { state.withLock { $0.wasCompacted } }

    /// Returns false after a conflict.
    fileprivate func commit(by carrier: Carrier?) async throws(HoldfastError) -> Bool {
        let state = state.withLock { $0 }
        if let problem = state.problem { throw problem }
        guard !state.wasCompacted else { return false }
        guard carrier == nil || state.published.payloads.isEmpty else {
            throw HoldfastError(.invalidArgument, .notApplied, "the transaction of a consumer's commit cannot publish")
        }
        // Reads at one revision are serializable by themselves.
        guard !state.writes.isEmpty || !state.published.payloads.isEmpty || carrier != nil else { return true }
        var transaction = Transaction()
        // A comparison of a range finds added and changed keys. It visits only keys that exist, so each key that was read is compared too.
        for (key, modified) in state.keys.sorted(by: { $0.key < $1.key }) {
            transaction.when(.revision(key, equals: modified))
        }
        invariant(state.ranges.isEmpty || state.revision != nil, "a transaction that has read has a revision")
        var seen: Set<KeyRange> = []
        for range in state.ranges where seen.insert(range).inserted {
            var compare = Compare(
                result: .less, target: .mod, key: range.start, operand: .modRevision(state.revision?.next.number ?? 0))
            compare.rangeEnd = range.end
            transaction.request.compares.append(compare)
        }
        guard transaction.request.compares.count <= ReadSet.comparisonsMax else { throw Self.tooManyReads }
        transaction.then { operations in
            for (key, write) in state.writes.sorted(by: { $0.key < $1.key }) {
                switch write {
                case .put(let value, let lease): operations.put(key, value, lease: lease)
                case .delete: operations.delete(.key(key))
                }
            }
        }
        let checked = client.reading(state.cursor?.copy() ?? client.reader)
        do throws(HoldfastError) {
            if let carrier { return try await carrier(client.addingPrefix(to: transaction.request), checked) }
            guard state.published.payloads.isEmpty else {
                return try await commit(transaction.request, with: state.published, through: checked)
            }
            return try await checked.write(.kvTxn, transaction.request, fields: [(ReadSet.field, "1")]).succeeded
        } catch {
            guard isOwnGap(error) else { throw error }
            return false
        }
    }

    private func commit(_ writes: TxnRequest, with messages: PublishRequest, through checked: HoldfastClient)
        async throws(HoldfastError) -> Bool
    {
        var (request, transaction) = (messages, client.addingPrefix(to: writes))
        let guards = try await FencingContext.current.known(to: client).conditions.flatMap(\.compares)
        transaction.compares += guards
        request.transaction = transaction.encoded()
        let response: PublishResponse = try await checked.write(.topicsPublish, request)
        guard response.offset > 0 else {
            if !guards.isEmpty, let loss = await client.staleTokenError() { throw loss }
            return false
        }
        state.withLock { state in
            invariant(state.offset == nil, "an attempt commits once")
            state.offset = response.offset
        }
        return true
    }
}
