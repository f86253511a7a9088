internal import EtcdAPI
internal import HoldfastAPI

/// Locks and elections as plain keys: on etcd, which lacks the method Take, and for `lock --etcd`.
extension Session {
    func holdWithoutTake<Success>(
        _ wanted: Acquisition, afterEntry: () -> Void, isolation: isolated (any Actor)? = #isolation,
        _ body: (Hold) async throws -> Success
    ) async throws -> Success {
        let name: Key
        switch wanted.subject {
        case .locks where wanted.names.count != 1: return try await holdInTurn(wanted, afterEntry: afterEntry, body)
        case .keyLock(let text): name = Key(text)
        case .locks:
            try requireSupportOfEtcd(wanted)
            name = Key(wanted.names[0])
        case .election(let election, _):
            try requireSupportOfEtcd(wanted)
            name = election
        }
        let entry = try await KeyEntry.enter(name, wanted, self)
        afterEntry()
        return try await hold(entry, wanted, body)
    }

    private func requireSupportOfEtcd(_ wanted: Acquisition) throws(HoldfastError) {
        guard wanted.mode == .exclusive, lockDelay == .zero else {
            throw HoldfastError(.unsupported, .notApplied, "etcd has no shared locks, semaphores or lock delays")
        }
    }

    /// All clients take the locks in the order of their names, so these calls cannot deadlock with each other.
    private func holdInTurn<Success>(
        _ wanted: Acquisition, afterEntry: () -> Void, isolation: isolated (any Actor)? = #isolation,
        _ body: (Hold) async throws -> Success
    ) async throws -> Success {
        let deadline = wanted.limit.map { HoldfastClock().now + $0 }
        var finished: Success?
        func take(after held: Hold) async throws -> Success {
            guard held.tokens.count < wanted.names.count else {
                let value = try await body(held)
                if let writes = try held.writes.transaction(for: client) { _ = try await client.write(.kvTxn, writes) }
                try clock.check()
                if Holding.current?.isLost != true { finished = .some(value) }
                return value
            }
            let patience = deadline.map { Acquisition.Patience.atMost($0 - .now) } ?? wanted.patience
            let next = Acquisition(
                .locks([wanted.names[held.tokens.count]]), wanted.mode, patience, label: wanted.label)
            return try await holdWithoutTake(next, afterEntry: afterEntry) {
                var held = held
                held.tokens += $0.tokens
                return try await take(after: held)
            }
        }
        do {
            return try await take(after: Hold(session: self, wanted: wanted, tokens: []))
        } catch {
            // An outer lock was lost while an inner one was released.
            guard let finished else { throw error }
            return finished
        }
    }
}

/// An entry in a queue that consists of keys, as etcd's own clients create it.
///
/// A member decides when the entry is granted, because the member also knows the fenced lock of that name, lock delays
/// and recoveries. On etcd the order of the keys decides.
private struct KeyEntry: ServiceEntry {
    let candidate: ElectionCandidate
    let since: Revision
    let isLock: Bool
    var session: Session { candidate.session }
    var tokens: [FencingToken] { [candidate.token(since)] }
    var isHeld: Bool { false }

    var place: PlaceRequest {
        var place = PlaceRequest()
        (place.election, place.token) = (session.client.absolute(candidate.election).bytes, since.number)
        return place
    }

    static func enter(_ name: Key, _ wanted: Acquisition, _ session: Session) async throws(HoldfastError) -> Self {
        let (candidate, resource) = (ElectionCandidate(session: session, election: name), wanted.resources[0])
        if wanted.patience != .tryOnly {
            try await session.client.checkWaiting(
                for: candidate.token(Revision(0)), isExclusive: true, isBounded: wanted.limit != nil, resource)
        }
        let value: Value? = if case .election(_, let value) = wanted.subject { value } else { nil }
        let since = try await session.attach(candidate.key, value ?? "")
        let entry = Self(candidate: candidate, since: since, isLock: value == nil)
        do throws(HoldfastError) {
            guard wanted.patience == .tryOnly, try await entry.isBlocked() else { return entry }
            throw HoldfastError(.taken, .notApplied, "\(resource) is held")
        } catch {
            await entry.leave(beginsDelay: false)
            throw error
        }
    }

    func condition() async throws(HoldfastError) -> Transaction.Condition? {
        if !isLock, try await session.client.knowsTokens() { return nil }
        return .comparison(Transaction.Comparison(session.client.absolute(candidate.key), .equal, .created(since)))
    }

    func wait(within time: Duration?) async throws {
        do throws(HoldfastError) {
            async let _ = reportObstacles()
            return try await waitOnce(within: time)
        } catch {
            if error.code == .staleToken { throw HoldfastError.deletedCandidate(candidate.election) }
            guard error.isFromEtcd else { throw error }
        }
        guard let time else { return try await win() }
        try await withThrowingTaskGroup(of: Void.self) { race in
            race.addTask { try await win() }
            race.addTask {
                try await HoldfastClock().sleep(for: time)
                throw HoldfastError(.timedOut, .notApplied, "did not get \(candidate.election) in time")
            }
            defer { race.cancelAll() }
            _ = try await race.next()
        }
    }

    /// Waits until all earlier candidates have left.
    private func win() async throws {
        while let before = try await candidate.last(before: since) {
            _ = try await session.client.waitForChange(
                of: .key(before.content.key), after: before.revision, where: \.isDeletion)
        }
        guard try await session.client.get(candidate.key).content?.created == since else {
            throw HoldfastError.deletedCandidate(candidate.election)
        }
    }

    func isBlocked() async throws(HoldfastError) -> Bool {
        do throws(HoldfastError) {
            return try await isDescribedAsBlocked()
        } catch {
            guard error.isFromEtcd else { throw error }
            return try await candidate.last(before: since) != nil
        }
    }

    func loss(of index: Int) async -> HoldfastError? {
        let name = "\(isLock ? "lock" : "election") \(candidate.election)"
        return await session.client.lossOfEntry(candidate.key, of: name, after: .zero) { $0.created == since }
    }

    func leave(beginsDelay: Bool) async { await session.giveUp(candidate.key, created: since) }
}
