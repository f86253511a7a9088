internal import Coordination
internal import Determinism
internal import MVCC
internal import Raft
internal import Replica

/// Clients that hold leases. Members collect their keepalives, like a real server.
final class LeaseWorkload: Workload {
    enum Event {
        case act(client: Int)
        /// A request arrives at its member, its response at the client, or the client's timeout expires.
        case request(call: Int)
        case response(call: Int)
        case timeout(call: Int)
        /// A member renews the leases of the collected keepalives.
        case batch(member: Int, incarnation: UInt32)
        /// The leader stalls for a moment.
        case leaderStalls
        case leaderStallEnds(member: Int, sleeps: Bool)
    }

    /// Keepalives that a member collects for one log entry, in one incarnation.
    private struct Batch {
        var incarnation: UInt32
        var calls: [Int]
    }

    private static let firstRequestID: UInt64 = 1 << 53

    unowned let world: World
    let options: LeaseWorkloadOptions
    private(set) var clients: [LeasingClient]
    private(set) var calls: [LeaseCall] = []
    private(set) var model: LeaseModel
    private var batches: [Int: Batch] = [:]
    private var random: SplitMix64

    init?(_ world: World) {
        guard world.options.lease.holders > 0 else { return nil }
        self.world = world
        options = world.options.lease
        clients = (0..<options.holders).map { LeasingClient(index: $0, member: $0 % world.options.members) }
        model = LeaseModel(electionNanoseconds: world.options.electionNanoseconds)
        random = .stream(.leases, of: world.options.seed)
    }

    func reserves(_ key: [UInt8]) -> Bool { key.starts(with: LeasingClient.keyPrefix) }

    func begin() {
        world.routeResponses(from: Self.firstRequestID) { number, response, _ in self.receive(Int(number), response) }
        // A leader must not expire a lease whose renewal waits in its input.
        world.ticksFirstAfterPause = { self.random.draw(below: 2) == 0 }
        for client in clients.indices {
            schedule(
                .act(client: client), due: later(random.draw(below: options.paceNanoseconds)))
        }
        awaitLeaderStall()
    }

    func handle(_ event: Event) {
        switch event {
        case .act(let client): act(client)
        case .request(let call): takeRequest(call, event)
        case .response(let call): takeResponse(call)
        case .timeout(let call): giveUp(call)
        case .batch(let index, let incarnation):
            if isDue(event, at: index, incarnation) { renewGathered(at: members[index]) }
        case .leaderStalls: stallLeader()
        case .leaderStallEnds(let index, let sleeps): endLeaderStall(members[index], sleeps: sleeps)
        }
    }

    func replay(_ entry: CommittedEntry, _ reference: ReferenceState) {
        guard let outcome = entry.outcome else { return model.passed(stamp: entry.stamp, term: entry.term) }
        guard let command = entry.decodeCommand() else { return }
        model.record(command, index: entry.index, term: entry.term, stamp: entry.stamp, outcome)
    }

    // MARK: Actions

    /// Executes the next action of a holder.
    private func act(_ index: Int) {
        let intention = clients[index].intention
        clients[index].intention = .usual
        defer { actSoon(index) }
        guard world.workloads.areActive, clients[index].pending < LeasingClient.pendingMax else { return }
        maybeSwitchMember(index)
        guard clients[index].holds else { return requestLease(index) }
        switch intention {
        case .usual: break
        case .renewsLate: return submit(.renew, of: index)
        case .replaces:
            submit(.revoke, of: index)
            return requestLease(index)
        }
        switch random.draw(below: 100 as UInt64) {
        case 0..<options.neglect: neglect(index)
        case ..<50: submit(.renew, of: index)
        case ..<85: submit(.attach(key: leaseKey(of: index)), of: index)
        case ..<93: submit(.detach(key: leaseKey(of: index)), of: index)
        default: submit(.revoke, of: index)
        }
    }

    /// Schedules the next action after a pause, or at the moment that the holder waits for.
    private func actSoon(_ index: Int) {
        let client = clients[index]
        let pace = options.paceNanoseconds
        var due = now + pace / 2 + random.draw(below: pace)
        let ttl = client.milliseconds * 1_000_000
        switch client.intention {
        case .usual: break
        case .renewsLate: due = max(due, client.renewed + ttl * (80 + random.draw(below: 60)) / 100)
        case .replaces: due = max(due, client.renewed + ttl + random.draw(below: 120_000_000))
        }
        schedule(.act(client: index), due: Instant(nanoseconds: due))
    }

    /// Lets the lease expire, or get close to it.
    private func neglect(_ index: Int) {
        clients[index].intention = random.draw(below: 2) == 0 ? .renewsLate : .replaces
    }

    private func requestLease(_ index: Int) {
        clients[index].grants += 1
        // Successive grants of the same lease have different TTLs, so that the log distinguishes them.
        let milliseconds = random.within(options.milliseconds)
        submit(.grant(milliseconds: milliseconds & ~127 | clients[index].grants & 127), of: index)
    }

    private func leaseKey(of index: Int) -> [UInt8] {
        let own = options.keys
        return clients[index].key(random.draw(below: own + 1), of: own)
    }

    private func maybeSwitchMember(_ index: Int) {
        guard clients[index].wantsAnotherMember || random.draw(below: 100) == 0 else { return }
        clients[index].wantsAnotherMember = false
        clients[index].member = random.pick(world.currentMembers)
    }

    // MARK: Requests

    private func submit(_ kind: LeaseCall.Kind, of index: Int) {
        let number = calls.count
        let member = clients[index].member
        calls.append(LeaseCall(kind: kind, client: index, member: member, sentAt: now))
        clients[index].pending += 1
        world.counters[.leaseRequests] += 1
        schedule(.request(call: number), due: later(networkDelay()))
        schedule(.timeout(call: number), due: later(world.options.keyValue.timeoutNanoseconds))
    }

    /// The network delay of a holder's message.
    private func networkDelay() -> UInt64 {
        let usual = 50_000 + random.draw(below: 400_000 as UInt64)
        return random.draw(below: 100) == 0 ? usual * 20 : usual
    }

    // MARK: Responses

    private func takeResponse(_ number: Int) {
        guard calls[number].isPending, let status = calls[number].underway,
            let index = calls[number].client
        else { return }
        calls[number].status = status
        clients[index].pending -= 1
        switch (calls[number].kind, status) {
        case (_, .failed): clients[index].wantsAnotherMember = true
        case (.grant(let milliseconds), .done):
            clients[index].holds = true
            clients[index].milliseconds = milliseconds
            clients[index].renewed = calls[number].sentAt
        case (.grant, .denied):
            // An earlier grant without a response took effect, or the last lease has not ended yet.
            clients[index].holds = true
        case (.renew, .done):
            world.counters[.leasesRenewed] += 1
            clients[index].renewed = max(clients[index].renewed, calls[number].sentAt)
        case (.renew, .denied), (.revoke, .done), (.revoke, .denied), (.attach, .denied):
            clients[index].holds = false
        case (.attach, _), (.detach, _), (.batch, _), (_, .pending): break
        }
    }

    /// The holder's request times out.
    private func giveUp(_ number: Int) {
        guard calls[number].isPending, let index = calls[number].client else { return }
        calls[number].hasGivenUp = true
        clients[index].pending -= 1
        clients[index].wantsAnotherMember = true
    }

    // MARK: At the member

    private func takeRequest(_ number: Int, _ event: Event) {
        let call = calls[number]
        let member = members[call.member]
        guard call.isPending, !world.faults.isCutFromClients(member.index) else { return }
        guard member.isUp else { return respond(to: number, .failed) }
        if call.arrival == nil { calls[number].arrival = arrival(at: member) }
        guard isDue(event, at: member.index, member.incarnation) else { return }
        switch call.kind {
        case .grant(let milliseconds):
            put(number, .grantLease(leaseID(of: call), TimeToLive(milliseconds: milliseconds)), to: member)
        case .revoke: put(number, .revokeLease(leaseID(of: call)), to: member)
        case .attach(let key):
            let put = PutOperation(key: key, value: Self.value(of: number), lease: leaseID(of: call))
            self.put(number, .put(put), to: member)
        case .detach(let key):
            put(number, .put(PutOperation(key: key, value: Self.value(of: number))), to: member)
        case .renew: gather(number, at: member)
        case .batch: break
        }
    }

    private func leaseID(of call: LeaseCall) -> LeaseID { call.client.map { clients[$0].id } ?? .none }

    private func arrival(at member: SimulatedMember) -> LeaseCall.Arrival? {
        guard let replica = member.process?.replica else { return nil }
        return LeaseCall.Arrival(
            term: member.facts.term, time: replica.clusterTime(at: member.reading(at: now)),
            isAtLeader: member.facts.isLeader && member.stepNanoseconds == 0 && !member.clock.isSuspended)
    }

    private func put(_ number: Int, _ command: Command, to member: SimulatedMember) {
        let left = calls[number].sentAt + world.options.keyValue.timeoutNanoseconds
        let deadline = member.reading(at: now).nanoseconds + (left > now ? left - now : 0)
        let request = Request(
            id: RequestID(Self.firstRequestID + UInt64(number)), operation: .write(command: command.encode()),
            deadline: Instant(nanoseconds: deadline))
        world.step(member, .requests([request]))
    }

    // MARK: Keepalives

    private func gather(_ number: Int, at member: SimulatedMember) {
        if batches[member.index]?.incarnation == member.incarnation {
            batches[member.index]?.calls.append(number)
        } else {
            batches[member.index] = Batch(incarnation: member.incarnation, calls: [number])
        }
        guard options.batchNanoseconds > 0 else { return renewGathered(at: member) }
        guard batches[member.index]?.calls.count == 1 else { return }
        schedule(
            .batch(member: member.index, incarnation: member.incarnation),
            due: later(options.batchNanoseconds))
    }

    /// Creates one log entry for all collected keepalives.
    private func renewGathered(at member: SimulatedMember) {
        guard let batch = batches.removeValue(forKey: member.index), batch.incarnation == member.incarnation
        else { return }
        let number = calls.count
        calls.append(LeaseCall(kind: .batch(batch.calls), client: nil, member: member.index, sentAt: now))
        let ids = batch.calls.map { leaseID(of: calls[$0]) }
        put(number, .renewLeases(ids + [Self.marker(of: number)]), to: member)
    }

    // MARK: Results

    /// Processes a member's response to a lease request.
    private func receive(_ number: Int, _ response: Reply) {
        guard calls.indices.contains(number) else {
            return violate(.k5, "a member responds to lease request \(number), which no client sent")
        }
        guard case .batch(let batched) = calls[number].kind else {
            return respond(to: number, Self.status(of: response))
        }
        guard case .applied(let outcome) = response, case .success(.renewLeases(let results)) = outcome.result else {
            for call in batched { respond(to: call, .failed) }
            return
        }
        for (call, result) in zip(batched, results) { respond(to: call, result == nil ? .denied : .done) }
    }

    private static func status(of response: Reply) -> LeaseCall.Status {
        guard case .applied(let outcome) = response else { return .failed }
        return switch outcome.result {
        case .success: .done
        case .failure(.leaseExists), .failure(.leaseNotFound): .denied
        case .failure: .failed
        }
    }

    private func respond(to number: Int, _ status: LeaseCall.Status) {
        calls[number].underway = status
        guard !world.faults.isCutFromClients(calls[number].member) else { return }
        schedule(.response(call: number), due: later(networkDelay()))
    }

    // MARK: Leader stalls

    /// Stalls the leader for a moment, too short for an election. Its input waits meanwhile. The clock continues, or the machine is suspended and its
    /// monotonic clock stops.
    private func stallLeader() {
        awaitLeaderStall()
        guard world.workloads.areActive, !world.faults.isOver, let leader, members[leader].isUp,
            !members[leader].isPaused
        else {
            return
        }
        let sleeps = random.draw(below: 2) == 0
        if sleeps { members[leader].clock.suspend(at: Instant(nanoseconds: now)) }
        world.pause(members[leader])
        schedule(
            .leaderStallEnds(member: leader, sleeps: sleeps),
            due: later(
                world.options.electionNanoseconds / 4 + random.draw(below: world.options.electionNanoseconds / 2)))
    }

    private func awaitLeaderStall() {
        guard options.stallsLeaders else { return }
        schedule(.leaderStalls, due: later(150_000_000 + random.draw(below: 600_000_000)))
    }

    /// If another fault has suspended the machine meanwhile, it stays suspended.
    private func endLeaderStall(_ member: SimulatedMember, sleeps: Bool) {
        if sleeps { member.clock.resume(at: Instant(nanoseconds: now)) }
        if !member.clock.isSuspended { world.resume(member) }
    }
}
