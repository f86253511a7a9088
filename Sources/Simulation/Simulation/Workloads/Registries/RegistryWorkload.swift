internal import Coordination
internal import Determinism
internal import MVCC
internal import Replica

/// Clients of registries, with their leases and requests. Each request is retried at any member until its client has a result.
///
/// A ``RegistryUser`` chooses the actions of each client.
final class RegistryWorkload: Workload {
    enum Event {
        case act(client: Int)
        /// An attempt of a request arrives at its member, its response at the client, or the client's timeout expires.
        case request(call: Int, attempt: Int)
        case response(call: Int, attempt: Int)
        case timeout(call: Int, attempt: Int)
        /// A write arrives at the store outside the cluster.
        case outsideWrite(client: Int, token: Int64)
    }

    private static let firstRequestID: UInt64 = 1 << 54

    unowned let world: World
    private let options: RegistryWorkloadOptions
    private(set) var clients: [RegistryClient] = []
    private(set) var calls: [RegistryCall] = []
    private(set) var outside = ExternalStore()
    private(set) var model = RegistryModel()
    private var random: SplitMix64

    init?(_ world: World) {
        guard !world.options.registries.users.isEmpty else { return nil }
        self.world = world
        options = world.options.registries
        random = .stream(.registries, of: world.options.seed)
        for (index, kind) in options.users.enumerated() {
            let user: any RegistryUser =
                switch kind {
                case .locks: LockUser(index: index)
                case .claims: ClaimUser(index: index, of: options.users.count)
                case .topics: index % 2 == 0 ? TopicPublisher(index: index) : TopicSubscriber()
                case .partitions: PartitionUser(index: index)
                case .transfers: TransferUser()
                }
            clients.append(RegistryClient(index: index, member: index % world.options.members, user: user))
        }
    }

    var usesLeases: Bool { true }

    func reserves(_ key: [UInt8]) -> Bool { SystemKeyspace.contains(key) || key.starts(with: Self.keyPrefix) }

    func begin() {
        world.routeResponses(from: Self.firstRequestID) { number, response, _ in self.receive(number, response) }
        for client in clients.indices {
            schedule(
                .act(client: client),
                due: later(random.draw(below: options.paceNanoseconds)))
        }
    }

    func handle(_ event: Event) {
        switch event {
        case .act(let client): act(client)
        case .request(let call, let attempt): takeRequest(call, attempt, event)
        case .response(let call, let attempt): takeResponse(call, attempt)
        case .timeout(let call, let attempt): giveUp(call, attempt)
        case .outsideWrite(let client, let token): outside.write(token, by: client)
        }
    }

    func replay(_ entry: CommittedEntry, _ reference: ReferenceState) {
        model.passed(stamp: entry.stamp)
        guard let outcome = entry.outcome, let command = entry.decodeCommand() else { return }
        model.record(command, index: entry.index, outcome, reference.state.view)
    }

    // MARK: Actions

    /// Executes the next action of a client, until the liveness phase.
    private func act(_ index: Int) {
        guard world.workloads.areActive else { return }
        let client = clients[index]
        let pace = options.paceNanoseconds
        let hasOverslept = client.sleepsUntil > 0
        clients[index].sleepsUntil = 0
        if !hasOverslept { keepLease(index) }
        if client.call == nil {
            let clientView = RegistryClientView(
                lease: client.isSure(at: now) ? client.lease?.id : nil, state: look(at: client.member),
                hasOverslept: hasOverslept)
            if let action = clients[index].user.act(clientView, &random) { follow(action, of: index) }
            checkHeldResources(of: index)
        }
        let soon = now + pace / 2 + random.draw(below: pace)
        schedule(
            .act(client: index),
            due: Instant(nanoseconds: max(soon, clients[index].sleepsUntil)))
    }

    /// The state that a member shows to a client; nil if it does not respond.
    private func look(at index: Int) -> CoordinationState? {
        let member = members[index]
        guard !member.isPaused, !world.faults.isCutFromClients(index) else { return nil }
        return member.process?.replica.state
    }

    private func follow(_ action: RegistryClientAction, of index: Int) {
        switch action {
        case .request(let command, let fences):
            let id = RegistryCall.operation(of: calls.count)
            clients[index].call = calls.count
            submit(.conditional(Conditions(operation: id, fences: fences), command), of: index)
        case .writeOutside(let token):
            // Such a message may take longer than the TTL of the lease.
            let delay = random.pick([1_000_000, 20_000_000, 2_000_000_000]) as UInt64
            schedule(
                .outsideWrite(client: index, token: token), due: later(random.draw(below: delay)))
        case .oversleep:
            guard let lease = clients[index].lease else { return }
            let end = lease.renewed + lease.nanoseconds
            clients[index].sleepsUntil =
                max(now, end) + random.draw(below: lease.nanoseconds)
        case .endLease:
            guard let lease = clients[index].lease, clients[index].leaseCall == nil else {
                return
            }
            loseLease(of: index)
            submitAboutLease(.revokeLease(lease.id), of: index)
        case .switchMember:
            clients[index].member = random.pick(world.currentMembers)
        }
    }

    // MARK: Leases

    /// Grants a lease, or renews it after a third of its TTL.
    private func keepLease(_ index: Int) {
        guard clients[index].leaseCall == nil, clients[index].user.needsLease else { return }
        guard let lease = clients[index].lease else {
            clients[index].leases += 1
            let ttl = TimeToLive(milliseconds: random.within(options.milliseconds))
            return submitAboutLease(.grantLease(clients[index].nextLease, ttl), of: index)
        }
        if now >= lease.renewed + lease.nanoseconds / 3 { submitAboutLease(.renewLeases([lease.id]), of: index) }
    }

    private func submitAboutLease(_ command: Command, of index: Int) {
        clients[index].leaseCall = calls.count
        submit(command, isAboutLease: true, of: index)
    }

    private func loseLease(of index: Int) {
        clients[index].lease = nil
        clients[index].user.loseLease()
    }

    /// Passes the outcome of a call to the client.
    private func settle(_ number: Int, _ status: RegistryCall.Status) {
        let call = calls[number]
        calls[number].status = status
        var outcome: Outcome?
        if case .responded(let response) = status { outcome = response }
        if call.isAboutLease {
            clients[call.client].leaseCall = nil
            if let outcome { updateLease(call, outcome) }
        } else {
            clients[call.client].call = nil
            clients[call.client].user.learn(outcome)
        }
        checkHeldResources(of: call.client)
    }

    private func updateLease(_ call: RegistryCall, _ outcome: Outcome) {
        let client = clients[call.client]
        switch (call.command, outcome.result) {
        // If the lease exists, an earlier attempt has granted it, but not before the first one was sent.
        case (.grantLease(let id, let ttl), .success(.grantLease)),
            (.grantLease(let id, let ttl), .failure(.leaseExists)):
            clients[call.client].lease = HeldLease(
                id: id, nanoseconds: ttl.nanoseconds, renewed: call.sentAt)
        case (.renewLeases, .success(.renewLeases(let ttls))) where client.lease != nil:
            guard ttls.first != .some(nil) else { return loseLease(of: call.client) }
            clients[call.client].lease?.renewed = call.sentAt
        default: break
        }
    }

    // MARK: Requests

    /// The position of the call's index in request IDs. The bits below it contain the attempt.
    private static let callShift: UInt64 = 16

    private func submit(_ command: Command, isAboutLease: Bool = false, of index: Int) {
        let number = calls.count
        calls.append(
            RegistryCall(
                client: index, command: command, isAboutLease: isAboutLease, sentAt: now,
                member: clients[index].member))
        world.counters[.registryRequests] += 1
        send(number, after: 0)
    }

    private func send(_ number: Int, after pause: UInt64) {
        let attempt = calls[number].attempt
        let arrival = pause + networkDelay()
        schedule(.request(call: number, attempt: attempt), due: later(arrival))
        schedule(
            .timeout(call: number, attempt: attempt),
            due: later(pause + options.timeoutNanoseconds))
    }

    /// The network delay of a message between a client and a member.
    private func networkDelay() -> UInt64 {
        let usual = 50_000 + random.draw(below: 400_000 as UInt64)
        return random.draw(below: 100) == 0 ? usual * 20 : usual
    }

    // MARK: At the member

    private func takeRequest(_ number: Int, _ attempt: Int, _ event: Event) {
        let call = calls[number]
        // A request that was sent still arrives after its client has switched to another member.
        let member = members[call.member]
        guard call.attempt == attempt, !world.faults.isCutFromClients(member.index) else { return }
        guard member.isUp else { return respond(to: number, attempt, nil) }
        guard isDue(event, at: member.index, member.incarnation) else { return }
        let command = call.rejection == nil ? call.command : .operation(.settle(RegistryCall.operation(of: number)))
        let request = Request(
            id: RequestID(Self.firstRequestID + UInt64(number) << Self.callShift + UInt64(attempt)),
            operation: .write(command: command.encode()),
            deadline: Instant(
                nanoseconds: member.reading(at: now).nanoseconds + options.timeoutNanoseconds))
        world.step(member, .requests([request]))
    }

    private func receive(_ id: UInt64, _ response: Reply) {
        let number = Int(id >> Self.callShift & (1 << 32 - 1))
        guard calls.indices.contains(number) else {
            return violate(.k5, "a member responds to registry request \(number), which no client sent")
        }
        var outcome: Outcome?
        if case .applied(let applied) = response { outcome = applied }
        if let outcome, outcome.isFinal, !calls[number].isAboutLease { checkRetry(of: number, outcome) }
        respond(to: number, Int(id & (1 << Self.callShift - 1)), outcome)
    }

    /// K6: all stored results of a call equal the first one.
    private func checkRetry(of number: Int, _ outcome: Outcome) {
        if case .success(.operation) = outcome.result { return }
        guard !outcome.leavesIDFree else { return }
        guard let first = calls[number].first else {
            calls[number].first = outcome
            return
        }
        guard first.revision != outcome.revision || first.result != outcome.result else { return }
        violate(
            .k6,
            "registry request \(number) returned \(first.result) at \(first.revision.number) and again \(outcome.result) at \(outcome.revision.number)"
        )
    }

    private func respond(to number: Int, _ attempt: Int, _ outcome: Outcome?) {
        guard calls[number].attempt == attempt, !world.faults.isCutFromClients(calls[number].member)
        else { return }
        calls[number].underway = outcome
        schedule(.response(call: number, attempt: attempt), due: later(networkDelay()))
    }

    // MARK: At the client

    private func takeResponse(_ number: Int, _ attempt: Int) {
        let call = calls[number]
        guard call.isPending, call.attempt == attempt else { return }
        guard let outcome = call.underway, outcome.isFinal else { return retry(number) }
        switch outcome.result {
        case .success(.operation(.settled(.applied(let result, let revision, _)))):
            settle(number, .responded(Outcome(result: result, revision: revision)))
        case .success(.operation(.settled(.notApplied))):
            settle(number, call.rejection.map { .responded($0) } ?? .unknown)
        case .success(.operation): settle(number, .unknown)
        case _ where outcome.leavesIDFree && attempt > 0 && !call.isAboutLease:
            calls[number].rejection = outcome
            retry(number)
        default: settle(number, .responded(outcome))
        }
    }

    private func giveUp(_ number: Int, _ attempt: Int) {
        guard calls[number].isPending, calls[number].attempt == attempt else { return }
        retry(number)
    }

    /// Retries a call whose last attempt has an unknown outcome. There are no retries in the liveness phase.
    private func retry(_ number: Int) {
        guard world.workloads.areActive else { return settle(number, .unknown) }
        let member = random.pick(world.currentMembers)
        clients[calls[number].client].member = member
        calls[number].member = member
        calls[number].attempt += 1
        calls[number].underway = nil
        send(number, after: random.draw(below: world.options.electionNanoseconds))
    }
}
