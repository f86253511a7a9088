internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// An entry that a request to Take has made: one log entry enters all queues, and one leaves them.
struct TakenEntry: ServiceEntry {
    let session: Session
    let place: PlaceRequest
    let tokens: [FencingToken]
    let isHeld: Bool
    let ownsLease: Bool
    private(set) var waited: Duration?

    /// Enters the queues. Returns nil if the caller must use plain keys, as on etcd.
    ///
    /// - Parameter ownsLease: whether the request also grants the lease of the session.
    static func enter(_ wanted: Acquisition, _ session: Session, ownsLease: Bool) async throws(HoldfastError) -> Self? {
        let client = session.client
        if case .keyLock = wanted.subject { return nil }
        var request = wanted.message(for: client)
        guard request.names.count <= Acquisition.locksMax else {
            throw HoldfastError(
                .invalidArgument, .notApplied,
                "at most \(Acquisition.locksMax) locks can be held together, not \(request.names.count)")
        }
        guard !request.names.isEmpty || !request.election.isEmpty else { return nil }
        let isNested = request.tryOnly ? false : try await checkWaiting(wanted, request, client)
        // Keep the wait short, because the member does not renew the lease while the request waits.
        let wait = min(isNested ? .zero : wanted.limit ?? .seconds(1), .seconds(1), session.timeToLive / 4)
        (request.lease, request.waitMilliseconds) = (session.lease.number, wait.wholeMilliseconds)
        request.delayMilliseconds = session.lockDelay.wholeMilliseconds
        request.ttlMilliseconds = ownsLease ? session.timeToLive.wholeMilliseconds : 0
        for subject in ownsLease ? [] : request.place().subjects {
            try await session.awaitCleanups(of: subject)
        }
        let began = HoldfastClock().now
        var entry: Self
        do throws(HoldfastError) {
            let isEndless = ownsLease && wanted.patience == .unlimited
            entry = Self(request, try await send(request, wait, session, waitsThroughOutages: isEndless), session)
        } catch {
            if error.isFromEtcd { return nil }
            await withdraw(request, after: error, session)
            throw error
        }
        guard entry.tokens.count == max(request.names.count, 1) else {
            await entry.leave(beginsDelay: false)
            throw HoldfastError(.failed, .notApplied, "invalid response from the member: it lacks a fencing token")
        }
        guard !entry.isHeld else { return entry }
        entry.waited = min(.now - began, wait)
        if isNested { try await entry.checkSharedWaiting(wanted) }
        return entry
    }

    private init(_ request: TakeRequest, _ response: TakeResponse, _ session: Session) {
        (self.session, place) = (session, request.place(token: response.token))
        tokens = response.fences.compactMap { FencingToken($0) }
        (isHeld, ownsLease) = (response.held, request.ttlMilliseconds > 0)
    }

    /// Rejects a wait for a resource that the caller already holds. Returns whether the caller has a share of one of
    /// the locks. In that case only the queue shows whether the wait can end.
    private static func checkWaiting(_ wanted: Acquisition, _ request: TakeRequest, _ client: HoldfastClient)
        async throws(HoldfastError) -> Bool
    {
        let held = client.fencingContext.tokens
        guard !held.isEmpty else { return false }
        let tokens =
            request.names.isEmpty
            ? [FencingToken("lock", request.election, 0)]
            : request.names.map { FencingToken("held", Array($0.utf8), 0) }
        for (token, resource) in zip(tokens, wanted.resources) {
            try await client.checkWaiting(
                for: token, isExclusive: wanted.mode == .exclusive, isBounded: wanted.limit != nil, resource)
        }
        return tokens.contains { token in held.contains { $0.resource == token.resource } }
    }

    /// A retry is safe, because a second request with the same lease gets the same entry.
    ///
    /// - Parameter waitsThroughOutages: whether a request that may have entered the queue is retried until a member responds.
    private static func send(_ request: TakeRequest, _ wait: Duration, _ session: Session, waitsThroughOutages: Bool)
        async throws(HoldfastError) -> TakeResponse
    {
        let (client, grantsLease) = (session.client, request.ttlMilliseconds > 0)
        func send() async throws(HoldfastError) -> TakeResponse {
            try await client.write(
                .locksTake, request, within: client.configuration.requestTimeout + wait,
                attemptFor: .seconds(2) + wait
            ) { response, engine in
                guard grantsLease, let taken = try? TakeResponse(decoding: response.message) else { return }
                session.beginRenewals(after: response, granted: .milliseconds(taken.ttlMilliseconds), on: engine)
            }
        }
        do throws(HoldfastError) {
            return try await send()
        } catch {
            // Later writes have evicted the request ID.
            if error.code == .requestForgotten, !waitsThroughOutages { return try await send() }
            guard waitsThroughOutages, error.outcome == .unknown, error.allowsAnotherTake else { throw error }
        }
        var backoff = Backoff()
        while true {
            do throws(HoldfastError) {
                guard (try? await backoff.pause()) != nil else {
                    throw HoldfastError(.cancelled, .unknown, "the task was cancelled")
                }
                return try await send()
            } catch {
                guard !error.allowsAnotherTake else { continue }
                // The outcome of this request says nothing about the earlier ones.
                var error = error
                (error.outcome, error.request) = (.unknown, nil)
                throw error
            }
        }
    }

    /// Removes the entry of a request that has failed, and may have been applied.
    private static func withdraw(_ request: TakeRequest, after error: HoldfastError, _ session: Session) async {
        guard error.outcome == .unknown else { return }
        guard request.ttlMilliseconds > 0 else {
            var again = request
            again.waitMilliseconds = 0
            return await session.settle(request.place().subjects, after: error, of: .locksTake, again, stored: stored) {
                response throws(HoldfastError) in
                try await session.writeInCleanup(.locksRelease, Self(request, response, session).place)
            }
        }
        // Request the outcome only after a cancellation, because only then is a quick response likely. With the outcome
        // the entry can be released, which starts no lock delay, unlike revoking the lease.
        let outcome =
            error.code == .cancelled ? try? await session.outcome(of: error.request, within: .seconds(1)) : nil
        switch outcome {
        case .notApplied: break
        case .response(let message):
            let entry = stored(message).map { Self(request, $0, session) }
            await session.close(with: entry?.release(beginsDelay: false), responds: true)
        case .unknown: await session.close(responds: true)
        case nil: await session.close()
        }
    }

    /// The cluster stores the result of a Take as that of an Acquire.
    @Sendable private static func stored(_ result: [UInt8]) -> TakeResponse? {
        guard let acquired = try? AcquireResponse(decoding: result) else { return nil }
        var response = TakeResponse()
        response.token = acquired.token
        return response
    }

    func wait(within time: Duration?) async throws {
        guard !isHeld else { return }
        async let _ = reportObstacles()
        var backoff = Backoff()
        while true {
            do throws(HoldfastError) {
                return try await waitOnce(within: time)
            } catch {
                if error.code == .staleToken, let end = session.state.end { throw end }
                if error.code == .staleToken, place.names.isEmpty {
                    throw HoldfastError.deletedCandidate(Key(place.election))
                }
                guard time == nil, error.isOutage, error.kind != .limit else { throw error }
                try await backoff.pause(after: error)
            }
        }
    }

    private func release(beginsDelay: Bool) -> PlaceRequest {
        var release = place
        (release.beginDelay, release.revokeLease) = (beginsDelay, ownsLease)
        return release
    }

    func leave(beginsDelay: Bool) async {
        let release = release(beginsDelay: beginsDelay)
        guard !ownsLease else { return await session.close(with: release) }
        await session.cleanUp(place.subjects) { [session] () throws(HoldfastError) in
            try await session.writeInCleanup(.locksRelease, release)
        }
    }

    /// Releases the entry, and executes the transaction in the same log entry. If that fails, it releases without the
    /// transaction.
    func leave(beginsDelay: Bool, writing transaction: TxnRequest) async throws(HoldfastError) {
        var release = release(beginsDelay: beginsDelay)
        release.transaction = session.client.addingPrefix(to: transaction).encoded()
        if ownsLease { session.stopRenewals() }
        do throws(HoldfastError) {
            let response = try await session.client.write(.locksRelease, release, isFinal: true)
            if ownsLease, !response.leaseRevoked { await session.close() }
        } catch {
            await leave(beginsDelay: beginsDelay || (error.kind == .lost && session.lockDelay > .zero))
            throw error
        }
    }
}

extension HoldfastError {
    fileprivate var allowsAnotherTake: Bool { kind == .unavailable || code == .requestForgotten }
}

extension TakeRequest {
    fileprivate func place(token: Int64 = 0) -> PlaceRequest {
        var place = PlaceRequest()
        (place.names, place.election, place.token) = (names, election, token)
        return place
    }
}

extension PlaceRequest {
    /// The subjects of the request's cleanups.
    var subjects: [String] { names.isEmpty ? ["election \(Key(election))"] : names.map { "lock \($0)" } }
}

/// An entry that Holdfast's own lock service has made.
protocol ServiceEntry: QueueEntry {
    var place: PlaceRequest { get }
    /// Whether the entry was granted immediately.
    var isHeld: Bool { get }
}

extension ServiceEntry {
    /// The names of the locks, with the client's prefix. Empty for an election.
    private var names: [String] { place.names }

    private var descriptions: [DescribeLockRequest] {
        (names.isEmpty ? [""] : names).map { name in
            var request = DescribeLockRequest()
            (request.name, request.election) = (name, place.election)
            return request
        }
    }

    func condition() -> Transaction.Condition? { nil }

    func waitOnce(within time: Duration?) async throws(HoldfastError) {
        _ = try await session.client.read(.locksWait, place, attemptFor: .seconds(5), within: time ?? .seconds(1 << 30))
    }

    /// Logs once that the wait is for a recovery, and once that it is part of a deadlock. Only a holder can be in a deadlock.
    func reportObstacles() async {
        let (client, holds) = (session.client, !session.client.fencingContext.tokens.isEmpty)
        var (pause, hasAsked) = (Duration.seconds(1) - (waited ?? .zero), false)
        while holds || !hasAsked, (try? await client.pause(for: pause)) != nil {
            pause = .seconds(3)
            for (var request, subject) in zip(descriptions, place.subjects) {
                request.limit = 1
                guard let found = try? await client.read(.locksDescribe, request) else { continue }
                if !hasAsked, found.recoveryMilliseconds > 0 {
                    client.configuration.log(
                        .warning,
                        "waiting for the recovery of the cluster, because former holders may still be working",
                        ["of": subject, "seconds": "\((found.recoveryMilliseconds + 999) / 1_000)"])
                }
                hasAsked = true
                guard holds, !found.deadlock.isEmpty else { continue }
                return client.configuration.log(.warning, "deadlock", ["of": subject, "reason": found.deadlock])
            }
        }
    }

    func isBlocked() async throws -> Bool { try await isDescribedAsBlocked() }

    func isDescribedAsBlocked() async throws(HoldfastError) -> Bool {
        for request in descriptions {
            let places = try await session.client.read(.locksDescribe, request).places
            // The list has only the beginning of a long queue.
            if places.first(where: { $0.token == place.token }).map({ !$0.held }) ?? (places.count >= 1_000) {
                return true
            }
        }
        return false
    }

    /// Rejects a wait that could never end: the entry is blocked by a shared hold or by permits that this code already
    /// has, perhaps through a parent process.
    func checkSharedWaiting(_ wanted: Acquisition) async throws(HoldfastError) {
        let client = session.client
        do throws(HoldfastError) {
            let held = try await client.fencingContext.known(to: client).tokens
            for (token, (request, resource)) in zip(tokens, zip(descriptions, wanted.resources)) {
                let own = held.count { $0.resource == token.resource }
                guard own > 0 else { continue }
                let places = try await client.read(.locksDescribe, request).places
                guard !places.contains(where: { $0.token == token.number && $0.held }) else { continue }
                // A waiter of another mode waits for all holders, and no entry overtakes it.
                guard
                    own >= wanted.mode.message.permits
                        || places.contains(where: { $0.token < token.number && $0.mode != .permit })
                else { continue }
                try await client.checkWaiting(for: token, isExclusive: true, isBounded: wanted.limit != nil, resource)
            }
        } catch {
            await leave(beginsDelay: false)
            throw error
        }
    }

    /// The key of an entry in a lock's queue. The client's prefix is not added to it.
    private static func key(ofLock name: String, token: Int64) -> Key {
        Key(Array("\0holdfast/lock/\(name)\0".utf8) + withUnsafeBytes(of: token.bigEndian, Array.init))
    }

    func loss(of index: Int) async -> HoldfastError? {
        let (client, token) = (session.client.withoutPrefix, place.token)
        let key =
            names.isEmpty
            ? ElectionCandidate(session: session, election: Key(place.election)).key
            : Self.key(ofLock: names[index], token: token)
        let name = Key(
            Array(
                (names.isEmpty ? place.election : Array(names[index].utf8)).dropFirst(session.client.prefix.utf8.count))
        )
        return await client.lossOfEntry(key, of: "\(names.isEmpty ? "election" : "lock") \(name)", after: .zero) {
            !names.isEmpty || $0.created.number == token
        }
    }
}
