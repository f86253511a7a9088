internal import EtcdAPI
package import Holdfast
internal import Protobuf

/// Takes the other kinds of locks: shared ones, semaphores, several at once, and those of etcd's clients. Old tokens go to fences.
package final class SharedLockWorkload: Workload {
    private let host: WorkloadHost
    private let occupancy = Occupancy()
    private let (tokens, unfinishedTurns) = (Guarded<[FencingToken]>([]), Guarded(0))
    /// For each fence, the highest token that it has accepted.
    private let accepted = Guarded<[String: Int64]>([:])

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(400), expecting: [.conflict]) {
            unfinishedTurns.change { $0 += 1 }
            defer { unfinishedTurns.change { $0 -= 1 } }
            guard worker.draw(below: 5) > 0 else { return try await passFence(worker) }
            try await worker.withSession { [self] in try await lock(in: $0, worker) }
        }
    }

    private func lock(in session: Session, _ worker: Worker) async throws {
        func occupy(_ resources: String..., permits: Int = 1) async throws {
            try await occupancy.occupy(resources, permits: permits, in: session, worker)
        }
        switch worker.draw(below: 8) {
        case 0: try await session.withLock("rw-a", .shared) { _ in try await occupy("rw-a", permits: .max) }
        case 1:
            try await session.withLock("rw-a", timeout: .milliseconds(500), label: worker.name) { lock in
                tokens.change { $0 = $0.suffix(3) + [lock.token] }
                try await occupy("rw-a")
            }
        case 2:
            let names = worker.pick([["rw-a", "rw-b"], ["rw-b", "rw-a"]])
            try await session.withLocks(names, timeout: worker.pick([nil, .seconds(1)])) { _ in
                try await occupy("rw-a", "rw-b")
            }
        case 3, 4:
            try await session.withLock("pool", .semaphore(permits: 2)) { _ in try await occupy("pool", permits: 2) }
        case 5: try await session.withKeyLock("mutex") { _, _ in try await occupy("mutex") }
        case 6:
            var (request, unlock) = (EtcdAPI.LockRequest(), UnlockRequest())
            (request.name, request.lease) = (Array("mutex".utf8), session.lease.number)
            guard let response: LockResponse = try await wait(.lock, request, worker) else { return }
            unlock.key = response.key
            try await occupy("mutex")
            _ = try await worker.client.changeWithoutID(.unlock, unlock)
        default: try await lead(in: session, worker) { try await occupy("office") }
        }
    }

    /// Makes a call that waits. Returns nil if the call has lost its key meanwhile: its lease has ended, or a member
    /// has ended an earlier attempt with the same key.
    private func wait<Request, Response>(
        _ method: Method<Request, Response>, _ request: Request, _ worker: Worker
    ) async throws(HoldfastError) -> Response? {
        do {
            return try await worker.client.change(method, request) as Response
        } catch {
            guard error.etcdError == .electionNotLeader || error.etcdError == .sessionExpired else {
                throw error
            }
            host.logFailure(error)
            return nil
        }
    }

    /// Uses etcd's election service.
    private func lead(in session: Session, _ worker: Worker, _ body: () async throws -> Void) async throws {
        var (campaign, proclaim) = (CampaignRequest(), ProclaimRequest())
        var (question, resign) = (LeaderRequest(), ResignRequest())
        (campaign.name, campaign.lease) = (Array("office".utf8), session.lease.number)
        (proclaim.value, question.name) = (Array(worker.name.utf8), campaign.name)
        guard let elected: CampaignResponse = try await wait(.electionCampaign, campaign, worker) else { return }
        proclaim.leader = elected.leader
        do throws(HoldfastError) {
            _ = try await worker.client.changeWithoutID(.electionProclaim, proclaim)
            let found: LeaderResponse = try await worker.client.ask(.electionLeader, question)
            if found.kv?.value != proclaim.value, session.remaining > .zero {
                host.violate(.oneHolder, "\(worker.name) leads, and the election names another")
            }
            _ = try await worker.client.ask(.electionObserve, question)
        } catch {
            // etcd's errors for an election's winner that is gone have no code.
            if session.remaining == .zero { return }
            throw error
        }
        try await body()
        resign.leader = proclaim.leader
        _ = try await worker.client.changeWithoutID(.electionResign, resign)
    }

    private func passFence(_ worker: Worker) async throws {
        guard case let known = tokens.value, !known.isEmpty else { return }
        let (token, choice) = (worker.pick(known), worker.draw(below: host.hasFiles ? 3 : 2))
        let name = choice == 2 ? "the file of \(worker.name)" : "the fence"
        let highest = accepted.value[name] ?? 0
        switch choice {
        case 0: try await worker.client.fence(for: "rw-a").check(token)
        case 1: try await worker.client.fence(for: "rw-a").advance(to: token)
        default:
            guard !host.isCallerDead else { return }
            let file = FencedFile("/report")
            try await file.replace(with: Value("\(token)"), under: token)
            if try await file.contents(under: token) != Value("\(token)") {
                host.violate(.noLostWrite, "\(name) lacks what token \(token) wrote")
            }
        }
        if token.number < highest { host.violate(.fencing, "\(name) accepted \(token) after \(highest)") }
        if choice > 0 { accepted.change { $0[name] = max($0[name] ?? 0, token.number) } }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        unfinishedTurns.value == 0 ? nil : (.goesOn, "a client still waits for a lock")
    }
}
