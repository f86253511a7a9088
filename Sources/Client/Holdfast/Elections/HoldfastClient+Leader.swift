extension HoldfastClient {
    /// Returns the current leader of an election; nil if there is none.
    public func leader(of election: Key) async throws(HoldfastError) -> Leader? {
        try await ElectionCandidate.queue(of: election, limit: 1, self).first.map {
            Leader(value: $0.value, token: $0.created.number)
        }
    }

    /// Provides the leader of an election, now and after each change, while `body` runs.
    @discardableResult
    public func withLeaders<Result>(
        of election: Key, isolation: isolated (any Actor)? = #isolation, _ body: (Leaders) async throws -> Result
    ) async throws -> Result {
        try await withWatch(of: .prefix(ElectionCandidate.candidates(of: election))) { changes in
            try await body(Leaders(client: self, election: election, changes: changes))
        }
    }
}

/// The leaders of an election, one after the other: nil while there is none. Leaders that held the leadership only briefly may be missing.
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

        init(client: HoldfastClient, election: Key, changes: WatchEvents) {
            self.client = client
            self.election = election
            self.changes = changes
        }

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> Leader?? {
            while true {
                if reported != nil { try await waitForChange() }
                let (client, election) = (client, election)
                let leader = try await client.whenAvailable { () throws(HoldfastError) in
                    try await client.leader(of: election)
                }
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
                // The leader is read after this.
                try await changes.reader.resume(after: revision)
            }
        }
    }
}

/// The leader of an election.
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
