internal import EtcdAPI
internal import HoldfastAPI

extension HoldfastClient {
    /// Returns the current winner of an election; nil if there is none, as during a lock delay.
    public func leader(of election: Key) async throws(HoldfastError) -> Leader? {
        let first = try await firstCandidate(of: election)
        return first?.leads == true ? first?.candidate : nil
    }

    fileprivate func firstCandidate(of election: Key) async throws(HoldfastError) -> (candidate: Leader, leads: Bool)? {
        var request = DescribeLockRequest()
        (request.election, request.limit) = (absolute(election).bytes, 1)
        do throws(HoldfastError) {
            let first = try await read(.locksDescribe, request).places.first
            return first.map { (Leader(value: Value($0.value), token: $0.token), $0.held) }
        } catch {
            guard error.isFromEtcd else { throw error }
            let first = try await ElectionCandidate.queue(of: election, limit: 1, self).content.first
            return first.map { (Leader(value: $0.value, token: $0.created.number), true) }
        }
    }

    /// Provides the winner of an election, now and after each change, while `body` runs.
    @discardableResult
    public func withLeaders<Result>(
        of election: Key, isolation: isolated (any Actor)? = #isolation, _ body: (Leaders) async throws -> Result
    ) async throws -> Result {
        try await withWatch(of: .prefix(ElectionCandidate.candidates(of: election))) { changes in
            try await body(Leaders(client: self, election: election, changes: changes))
        }
    }
}

/// The winners of an election, one after the other: nil while there is none. A winner that held the leadership only
/// briefly may be missing.
public struct Leaders: AsyncSequence, Sendable {
    public typealias Element = Leader?
    public typealias Failure = HoldfastError

    let client: HoldfastClient
    let election: Key
    let changes: WatchEvents

    public func makeAsyncIterator() -> Iterator {
        Iterator(client: client, election: election, changes: changes)
    }

    public struct Iterator: AsyncIteratorProtocol {
        let client: HoldfastClient
        let election: Key
        let changes: WatchEvents
        /// The last element that was returned.
        private var reported: Leader??
        /// Whether the first candidate waits for a lock delay or a recovery. No key changes when that wait ends.
        private var isDelayed = false

        init(client: HoldfastClient, election: Key, changes: WatchEvents) {
            self.client = client
            self.election = election
            self.changes = changes
        }

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> Leader?? {
            while true {
                if isDelayed {
                    try await client.pause(for: .milliseconds(250))
                } else if reported != nil {
                    try await waitForChange()
                }
                let (client, election) = (client, election)
                let first = try await client.whenAvailable { () throws(HoldfastError) in
                    try await client.firstCandidate(of: election)
                }
                isDelayed = first?.leads == false
                let leader = isDelayed ? nil : first?.candidate
                guard reported != .some(leader) else { continue }
                reported = .some(leader)
                return .some(leader)
            }
        }

        private func waitForChange(isolation: isolated (any Actor)? = #isolation) async throws(HoldfastError) {
            do throws(HoldfastError) {
                while try await changes.reader.next().events.isEmpty {}
            } catch {
                guard error.code == .compacted, let revision = error.restartAt else { throw error }
                // No change is missed, because the winner is read after the watch has resumed.
                try await changes.reader.resume(after: revision)
            }
        }
    }
}

/// The winner of an election.
public struct Leader: Hashable, Sendable {
    /// The value that it announces.
    public var value: Value
    /// The number of its fencing token.
    public var token: Int64

    public init(value: Value, token: Int64) {
        self.value = value
        self.token = token
    }
}
