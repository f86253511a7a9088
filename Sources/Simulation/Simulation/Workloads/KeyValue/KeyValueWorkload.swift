internal import Coordination
internal import Determinism
internal import MVCC
internal import Replica

/// Clients that read and write a few keys. Every run has them. In some runs they retry a write at any member until they have a result (K6).
final class KeyValueWorkload: Workload {
    enum Event {
        /// A client sends a request.
        case act(client: Int)
        /// A request arrives at its member.
        case request(operation: Int)
        /// A response arrives at its client.
        case response(operation: Int)
        /// A client's timeout expires.
        case timeout(operation: Int)
    }

    unowned(unsafe) let world: World
    private let options: KeyValueWorkloadOptions
    // Unchecked for speed: each request uses them many times. Accesses never overlap.
    @exclusivity(unchecked) private(set) var clients: [SimulatedClient]
    @exclusivity(unchecked) private(set) var operations: [ClientCall] = []
    /// The named requests that `replay` has seen executed.
    private var namesSinceClear: [(text: [UInt8], user: UserName)] = []
    @exclusivity(unchecked) private var random: SplitMix64
    private var retryRandom: SplitMix64

    private var permissions: PermissionWorkload? { world.workloads.permissions }

    init(_ world: World) {
        self.world = world
        options = world.options.keyValue
        random = .stream(.clients, of: world.options.seed)
        retryRandom = .stream(.retries, of: world.options.seed)
        clients = (0..<world.options.clients).map { index in
            SimulatedClient(
                index: index, member: index % world.options.members, session: UInt64(index),
                seen: [Int64](repeating: 0, count: world.options.keyValue.keys))
        }
    }

    func begin() {
        world.routeResponses(from: 0, to: receive)
        for client in clients.indices {
            schedule(.act(client: client), due: later(random.draw(below: options.paceNanoseconds)))
        }
    }

    func handle(_ event: Event) {
        switch event {
        case .act(let client): act(client)
        case .request(let operation): takeRequest(operation, event)
        case .response(let operation): takeResponse(operation)
        case .timeout(let operation): giveUp(operation)
        }
    }

    // MARK: For faults and the liveness phase

    /// Whether no client waits for a response.
    var isIdle: Bool { clients.allSatisfy { $0.pending == 0 } }

    /// Sends many requests at once. False if the clients are no longer active.
    func burst(_ requests: Int, _ chance: inout SplitMix64) -> Bool {
        guard world.workloads.areActive else { return false }
        for _ in 0..<requests {
            let client = chance.draw(below: clients.count)
            submit(options.request(of: clients[client], number: operations.count, &chance), of: client)
        }
        return true
    }

    /// Sends a write and a read to a member, and runs the world until both have ended. Returns whether the member served both.
    func probe(_ member: Int) -> Bool {
        clients[0].member = member
        clients[0].session += UInt64(clients.count)
        let write = operations.count
        submit(.put(key: Self.key(0), value: Self.value(of: write, bytes: 8)), of: 0)
        submit(.get(key: Self.key(0)), of: 0)
        _ = world.run(nanoseconds: options.timeoutNanoseconds + 2 * world.options.electionNanoseconds) {
            !operations[write].isPending && !operations[write + 1].isPending
        }
        return operations[write].hasResponse && operations[write + 1].hasResponse
    }

    // MARK: Requests

    /// Sends a client's next request.
    private func act(_ index: Int) {
        let pace = options.paceNanoseconds
        schedule(.act(client: index), due: later(pace / 2 + random.draw(below: pace)))
        guard world.workloads.areActive, clients[index].pending < options.pendingMax else { return }
        maybeSwitchMember(index)
        let request = options.request(of: clients[index], number: operations.count, &random)
        submit(request, of: index)
        if numbersWrites, clients[index].sequences.client == nil { submit(.open, of: index) }
        if world.options.removesRequestIDs, retryRandom.draw(below: 40) == 0 { submit(.reclaim(removal()), of: index) }
    }

    private func removal() -> Reclaim {
        let ofClients: [Reclaim] = [.clear(.clientIDs, of: nil), .clientIDs(bytesKept: retryRandom.draw(below: 1_000))]
        return retryRandom.pick(ofClients + [.clear(.requestIDs, of: nil), .expiredRequestIDs])
    }

    private func maybeSwitchMember(_ index: Int) {
        guard clients[index].wantsAnotherMember || random.draw(below: 200 as UInt64) == 0 else { return }
        clients[index].wantsAnotherMember = false
        clients[index].member = random.pick(world.currentMembers)
        clients[index].session += UInt64(clients.count)
    }

    func submit(_ request: ClientRequest, of index: Int) {
        let number = operations.count
        operations.append(
            ClientCall(
                client: index, session: clients[index].session, member: clients[index].member, request: request,
                revisionMin: world.options.carriesRevisions && request.isLocal ? clients[index].revision : 0,
                sentAt: now,
                deadline: now + options.timeoutNanoseconds))
        operations[number].retry = makeRetry(of: request, number: number, by: index)
        clients[index].pending += 1
        world.counters[.asked] += 1
        world.trace.requested(now, index, number, clients[index].member)
        schedule(.request(operation: number), due: later(clientNanoseconds()))
        schedule(.timeout(operation: number), due: Instant(nanoseconds: operations[number].deadline))
    }

    /// The network delay of a client's message.
    private func clientNanoseconds() -> UInt64 {
        let usual = 50_000 + random.draw(below: 400_000 as UInt64)
        return random.draw(below: 100 as UInt64) == 0 ? usual * 20 : usual
    }

    // MARK: At the member

    private func takeRequest(_ number: Int, _ event: Event) {
        let operation = operations[number]
        let member = members[operation.member]
        guard operation.isPending, !world.faults.isCutFromClients(member.index) else { return }
        if member.isUp, !isDue(event, at: member.index, member.incarnation) { return }
        guard member.isUp else {
            // No process listens there, so the request was certainly not applied.
            respond(number, .rejected)
            return
        }
        if operation.retry?.hasArrived == true { return }
        operations[number].retry?.hasArrived = true
        if let revision = member.process?.replica.state.revision.number, revision < operation.revisionMin {
            // The request waits at the member, as on a real server.
            world.marks.hit(.readWaited)
            schedule(.request(operation: number), due: later(1_000_000))
            return
        }
        let principal = permissions?.principal(of: operation, number: number, at: member)
        operations[number].principal = principal
        if operation.request.isLocal, let query = operation.request.query {
            if let status = read(number, query, at: member) { respond(number, status) }
            return
        }
        let deadline = Instant(
            nanoseconds: member.reading(at: now).nanoseconds + (operation.deadline > now ? operation.deadline - now : 0)
        )
        let wanted: Request.Operation =
            if let command = operation.command {
                .write(command: (principal.map { .authorised($0, command) } ?? command).encode())
            } else {
                .read
            }
        let request = Request(
            id: requestID(of: number), operation: wanted, deadline: deadline,
            requiresLeader: number % 16 == 0)
        operations[number].term = member.facts.term
        world.step(member, .requests([request]))
    }

    private func receive(_ id: UInt64, _ response: Reply, from member: SimulatedMember) {
        let (number, isLatest) = attempt(RequestID(id))
        if !isLatest {
            if case .applied(let outcome) = response { checkRetry(number, outcome) }
            return
        }
        guard operations.indices.contains(number), operations[number].member == member.index else {
            violate(.k5, "m\(member.index + 1) responds to request \(id), which no client sent to it")
            return
        }
        if operations[number].underway != nil {
            violate(.k5, "m\(member.index + 1) responds to request \(number + 1) twice")
            return
        }
        world.trace.responded(now, member.index, number)
        switch response {
        case .applied(let outcome):
            checkRetry(number, outcome)
            if case .success(.denied(let rejection)) = outcome.result {
                permissions?.recordRejection(rejection)
                respond(number, .rejected)
            } else if wasRemoved(outcome) {
                world.marks.hit(.requestIDRemoved)
                if let retry = operations[number].retry {
                    clients[operations[number].client].sequences.removed(retry.operation)
                }
                respond(number, .unknown)
            } else {
                respond(number, .responded(ClientResponse(outcome)))
            }
        case .readable:
            guard let query = operations[number].request.query, let status = read(number, query, at: member) else {
                return
            }
            if operations[number].term > 0, member.facts.term > operations[number].term {
                world.marks.hit(.readAcrossTerms)
            }
            respond(number, status)
        case .configuration, .leader:
            violate(.k5, "m\(member.index + 1) responds to request \(number + 1) as another kind")
        case .rejected(let rejection): respond(number, rejection.isDefinite ? .rejected : .unknown)
        }
    }

    /// Reads from the member's own state.
    private func read(_ number: Int, _ query: RangeQuery, at member: SimulatedMember) -> ClientCall.Status? {
        guard let state = member.process?.replica.state else { return nil }
        if let permissions, !permissions.authorizeRead(of: query.range, by: operations[number].principal, in: state) {
            return .rejected
        }
        return .responded(ClientResponse(query, of: state))
    }

    private func respond(_ number: Int, _ status: ClientCall.Status) {
        operations[number].underway = status
        operations[number].incarnation = members[operations[number].member].incarnation
        guard !world.faults.isCutFromClients(operations[number].member) else { return }
        schedule(.response(operation: number), due: later(clientNanoseconds()))
    }

    // MARK: At the client

    private func takeResponse(_ number: Int) {
        guard operations[number].isPending, let status = operations[number].underway else { return }
        let client = operations[number].client
        if !status.hasResponse, retryWrite(number, after: status) { return }
        settle(number, status)
        switch status {
        case .responded(let response):
            world.counters[.answered] += 1
            if response.revision < operations[number].revisionMin {
                violate(
                    .k3,
                    "request \(number + 1) completes at revision \(response.revision), older than its client had seen"
                )
            }
            clients[client].revision = max(clients[client].revision, response.revision)
            if let id = response.opened { clients[client].sequences.client = id }
            remember(response, to: operations[number].request, by: client)
        case .rejected, .unknown, .pending: clients[client].wantsAnotherMember = true
        }
    }

    /// The client's timeout expires. For every second request, the client also cancels it at the member.
    private func giveUp(_ number: Int) {
        guard operations[number].isPending, now >= operations[number].deadline else { return }
        if retryWrite(number, after: .unknown) { return }
        settle(number, .unknown)
        world.counters[.timedOut] += 1
        clients[operations[number].client].wantsAnotherMember = true
        let member = members[operations[number].member]
        if member.isUp, !member.isPaused, number % 2 == 0 {
            world.step(member, .cancelled(requestID(of: number)))
        }
    }

    private func settle(_ number: Int, _ status: ClientCall.Status) {
        var status = status
        if let retry = operations[number].retry {
            clients[operations[number].client].sequences.ended(retry.operation)
            if case .rejected = status, retry.mayHaveBeenApplied { status = .unknown }
        }
        operations[number].status = status
        operations[number].ended = now
        clients[operations[number].client].pending -= 1
        world.trace.settled(now, operations[number].client, number, status)
    }

    private func remember(_ response: ClientResponse, to request: ClientRequest, by client: Int) {
        func slot(_ key: [UInt8]) -> Int? {
            Int(String(decoding: key.dropFirst(KeyValueWorkload.prefix.count), as: UTF8.self)).flatMap {
                clients[client].seen.indices.contains($0) ? $0 : nil
            }
        }
        for keyValue in response.keyValues {
            if let slot = slot(keyValue.key) { clients[client].seen[slot] = keyValue.modified.number }
        }
        guard response.succeeded else { return }
        switch request {
        case .put(let key, _), .swap(let key, _, _), .putBoth(let key, _, _, _):
            if let slot = slot(key) { clients[client].seen[slot] = response.revision }
        case .delete(let key):
            if let slot = slot(key) { clients[client].seen[slot] = 0 }
        case .get(let key):
            if response.count == 0, let slot = slot(key) { clients[client].seen[slot] = 0 }
        case .deletePrefix, .list, .localGet, .localList, .getAt, .compact, .open, .reclaim: break
        }
    }

    // MARK: Retries

    /// The position of the attempt in request numbers.
    private static let attemptShift: UInt64 = 40

    /// Whether clients use client IDs issued by the log. Such an ID belongs to one user, and with permissions a client acts as several users.
    private var numbersWrites: Bool { world.options.retriesWrites && permissions == nil }

    /// The request ID for a new write; nil for reads and in runs without retries.
    private func makeRetry(of request: ClientRequest, number: Int, by client: Int) -> RetriedWrite? {
        guard world.options.retriesWrites, world.workloads.areActive, request.command != nil, !request.isAboutRequestIDs
        else {
            return nil
        }
        // Half of the writes use a name chosen by the client, which is valid for longer than the run.
        guard number % 2 == 0, let next = clients[client].sequences.next(kept: world.options.replica.resultsKept) else {
            let text = (0..<8).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
            return RetriedWrite(.named(text, expires: now + 3_600_000_000_000), acknowledged: 0)
        }
        return next
    }

    private func requestID(of number: Int) -> RequestID {
        RequestID(UInt64(number) + 1 + (operations[number].retry?.attempt ?? 0) << Self.attemptShift)
    }

    /// The operation that a response belongs to, and whether it is for the latest attempt.
    private func attempt(_ id: RequestID) -> (number: Int, isLatest: Bool) {
        let number = Int(id.number & (1 << Self.attemptShift - 1)) - 1
        guard operations.indices.contains(number) else { return (number, true) }
        return (number, operations[number].retry.map { $0.attempt == id.number >> Self.attemptShift } ?? true)
    }

    /// Retries a write that failed or has an unknown outcome. False if the client gives up.
    private func retryWrite(_ number: Int, after status: ClientCall.Status) -> Bool {
        guard var retry = operations[number].retry else { return false }
        if case .rejected = status {} else { retry.mayHaveBeenApplied = true }
        retry.attempt += 1
        retry.hasArrived = false
        operations[number].retry = retry
        guard world.workloads.areActive, retry.attempt < RetriedWrite.attemptsMax else { return false }
        operations[number].member = retryRandom.pick(world.currentMembers)
        operations[number].underway = nil
        operations[number].deadline = now + options.timeoutNanoseconds
        world.counters[.repeated] += 1
        let pause = 1_000_000 + retryRandom.draw(below: world.options.electionNanoseconds)
        schedule(.request(operation: number), due: later(pause))
        schedule(.timeout(operation: number), due: Instant(nanoseconds: operations[number].deadline))
        return true
    }

    /// Whether the ID of a request had been removed. An earlier attempt may have been executed.
    private func wasRemoved(_ outcome: Outcome) -> Bool {
        guard world.options.removesRequestIDs, case .success(.rejected(let rejection)) = outcome.result else {
            return false
        }
        return rejection.code == .operationForgotten
    }

    /// K6: after request IDs were cleared, a retry with a later expiry must not count as new. This checks the state
    /// directly, because the library changes an expiry only after hours.
    func replay(_ entry: CommittedEntry, _ reference: ReferenceState) {
        guard world.options.removesRequestIDs, let outcome = entry.outcome, let command = entry.decodeCommand() else {
            return
        }
        let (parts, state) = (CommandParts(command), reference.state)
        if outcome.hasEffect, case .named(let text, _) = parts.conditions.operation {
            namesSinceClear.append((text, parts.user))
        }
        guard case .policy(.reclaim(.clear(.requestIDs, _))) = parts.command else { return }
        for (text, user) in namesSinceClear {
            let retry = ClientRequestID.named(text, expires: state.time + ClientRequestLimits.lifetimeNanoseconds)
            if state.operations.isNew(state.storedID(for: retry, of: user, at: state.time), of: user, at: state.time) {
                return violate(.k6, "after entry \(entry.index) the executed request \(retry) counts as new")
            }
        }
        namesSinceClear = []
    }

    /// K6: all results of an operation equal the first one.
    private func checkRetry(_ number: Int, _ outcome: Outcome) {
        guard let retry = operations[number].retry else { return }
        switch outcome.result {
        case .success(.denied), .failure(.noSpace), .failure(.corrupt): return
        case .success(.rejected(let rejection)):
            // A late attempt may find that the client has released the result.
            guard operations[number].isPending, !wasRemoved(outcome) else { return }
            return violate(
                .k6, "request \(number + 1) is rejected under its id: \(rejection.code.name), \(rejection.reason)")
        case .success, .failure: break
        }
        guard let first = retry.first else {
            operations[number].retry?.first = outcome
            return
        }
        if outcome.replay != .none { world.marks.hit(.answeredAgain) }
        let isSame =
            first.revision == outcome.revision && (outcome.replay == .shortened || first.result == outcome.result)
        if !isSame, first.replay != .shortened {
            violate(
                .k6,
                "request \(number + 1) returned \(first.result) at \(first.revision.number) and again \(outcome.result) at \(outcome.revision.number)"
            )
        }
    }
}
