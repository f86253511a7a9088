internal import Coordination
internal import Determinism
internal import MVCC
internal import Raft
internal import Replica

/// Clients with watches, their streams, and the responses that they received. ``WatchServer`` is the members' side of the streams.
final class WatchWorkload: Workload {
    enum Event {
        case act(client: Int)
        /// A response arrives at the client, or the client reads responses again after a pause.
        case response(connection: Int, isArrival: Bool)
    }

    unowned let world: World
    private let options: WatchWorkloadOptions
    private lazy var server = WatchServer(for: self)
    private var clients: [WatchingClient]
    private(set) var sessions: [WatchSession] = []
    /// Clients are idle while this is false. They stay active longer than those of other workloads, to receive the last events.
    private var isActive = true
    /// The members that clients may connect to; nil for all.
    private var trusted: [Int]?

    // Shared with the server.
    var connections: [WatchConnection] = []
    var random: SplitMix64

    init?(_ world: World) {
        guard world.options.watch.clients > 0 else { return nil }
        self.world = world
        options = world.options.watch
        clients = (0..<options.clients).map { WatchingClient(index: $0) }
        random = .stream(.watches, of: world.options.seed)
    }

    func begin() {
        world.observers.append(server)
        for client in clients.indices {
            schedule(
                .act(client: client), due: later(random.draw(below: options.paceNanoseconds)))
        }
    }

    func handle(_ event: Event) {
        switch event {
        case .act(let client): act(client)
        case .response(let connection, let isArrival): takeResponses(connection, isArrival: isArrival)
        }
    }

    // MARK: Actions

    /// Executes the next action of a client, which may be none.
    private func act(_ index: Int) {
        let pace = options.paceNanoseconds
        schedule(.act(client: index), due: later(pace / 2 + random.draw(below: pace)))
        guard isActive else { return }
        maybeCompact()
        noticeLoss(index)
        guard let connection = clients[index].connection else { return connectWatcher(index) }
        // In the final check, clients keep their watches and only request progress.
        if trusted != nil { return send(.progress, on: connection) }
        switch random.draw(below: 100) {
        case 0..<4: leaveConnection(index)
        case 4..<12: rest(index, connection)
        case 12..<22: send(.progress, on: connection)
        case 22..<27: removeWatch(index, connection)
        case 27..<40: addWatch(index, connection)
        case 40..<47: restartWatch(index, connection)
        default: break
        }
    }

    /// Most bugs in stores of this kind involved compaction during watches.
    private func maybeCompact() {
        guard random.draw(below: 1_000) < options.compactions, world.workloads.areActive else { return }
        let keyValue = world.workloads.keyValue
        let client = random.draw(below: keyValue.clients.count)
        guard keyValue.clients[client].pending < world.options.keyValue.pendingMax else { return }
        let revision = keyValue.clients[client].revision - Int64(random.draw(below: options.compactionLag))
        keyValue.submit(.compact(revision: max(1, revision)), of: client)
    }

    // MARK: Connections

    /// Detects, after a while, that the member's process and the connection have ended.
    private func noticeLoss(_ index: Int) {
        guard let number = clients[index].connection else { return }
        let member = members[connections[number].member]
        let isGone =
            connections[number].isLost || member.incarnation != connections[number].incarnation
        let isMistrusted = trusted.map { !$0.contains(member.index) } ?? false
        guard isGone || isMistrusted, random.draw(below: 2) == 0 else { return }
        leaveConnection(index)
    }

    /// The client closes its stream, or detects that it is closed. Messages in flight are lost.
    private func leaveConnection(_ index: Int) {
        guard let number = clients[index].connection else { return }
        clients[index].connection = nil
        for watch in clients[index].watches.indices { clients[index].watches[watch].session = nil }
        breakConnection(number)
    }

    /// No more messages pass. The member detects this sooner or later.
    func breakConnection(_ number: Int) {
        guard !connections[number].isLost else { return }
        connections[number].isLost = true
        let delay =
            random.draw(below: 2) == 0
            ? networkDelay() : random.draw(below: 4 * world.options.electionNanoseconds)
        server.schedule(.closed(connection: number), due: later(delay))
    }

    private func connectWatcher(_ index: Int) {
        let candidates = trusted ?? world.currentMembers
        guard !candidates.isEmpty else { return }
        let member = members[random.pick(candidates)]
        guard member.isUp, !world.faults.isCutFromClients(member.index) else { return }
        let number = connections.count
        connections.append(
            WatchConnection(client: index, member: member.index, incarnation: member.incarnation))
        clients[index].connection = number
        clients[index].restsUntil = 0
        if let last = clients[index].lastMember, last != member.index,
            clients[index].watches.contains(where: { $0.next > 0 })
        {
            world.marks.hit(.watchResumedElsewhere)
        }
        clients[index].lastMember = member.index
        for watch in clients[index].watches.indices { beginWatch(watch, of: index, on: number) }
        if clients[index].watches.isEmpty { addWatch(index, number) }
    }

    private func send(_ request: WatchConnection.Request, on number: Int) {
        let due = connections[number].send(request, due: now + networkDelay())
        server.schedule(.request(connection: number), due: Instant(nanoseconds: due))
    }

    /// Sends responses of a member to their clients.
    func deliver(_ responses: [(connection: Int, response: WatchResponse)]) {
        for (number, response) in responses {
            let due = connections[number].respond(response, due: now + networkDelay())
            schedule(.response(connection: number, isArrival: true), due: Instant(nanoseconds: due))
        }
    }

    /// The network delay of a watch message.
    private func networkDelay() -> UInt64 { 50_000 + random.draw(below: 400_000) }

    // MARK: Watches

    /// Creates another watch: of a key, of a prefix, from a key on, or of all keys; from now on, or from a past or future revision.
    private func addWatch(_ index: Int, _ connection: Int) {
        guard clients[index].watches.count < options.watchesMax else { return }
        let key = KeyValueWorkload.key(random.draw(below: world.options.keyValue.keys))
        let range: KeyRange =
            switch random.draw(below: 4) {
            case 0: KeyRange(key: key)
            case 1: .prefix(KeyValueWorkload.prefix)
            case 2: .from(key)
            default: .all
            }
        let filter = random.draw(below: 6)
        let interest = WatchFilter(
            range, wantsPuts: filter != 0, wantsDeletes: filter != 1, wantsPrevious: random.draw(below: 2) == 0)
        let known = world.workloads.keyValue.clients.map(\.revision).max() ?? 1
        let start: Int64 =
            switch random.draw(below: 4) {
            case 0: max(1, known - Int64(random.draw(below: 40)))
            case 1: known + Int64(random.draw(below: 20))
            case 2: 1
            default: 0
            }
        clients[index].watches.append(
            WatchingClient.Watch(
                interest: interest, wantsProgress: random.draw(below: 2) == 0, next: start))
        beginWatch(clients[index].watches.count - 1, of: index, on: connection)
    }

    /// Requests the watch from a member, starting at the first revision that is missing.
    private func beginWatch(_ watch: Int, of index: Int, on connection: Int) {
        let wanted = clients[index].watches[watch]
        let session = sessions.count
        sessions.append(
            WatchSession(
                client: index, member: connections[connection].member, interest: wanted.interest,
                start: wanted.next))
        clients[index].watches[watch].session = session
        world.counters[.watches] += 1
        // Numbers chosen by the client never equal those that a member assigns.
        let number = session % 2 == 0 ? 0 : 1_000_000 + Int64(session)
        send(.create(session: session, wantsProgress: wanted.wantsProgress, number: number), on: connection)
    }

    /// Cancels a watch and removes it.
    private func removeWatch(_ index: Int, _ connection: Int) {
        guard let watch = cancelSomeWatch(index, connection) else { return }
        clients[index].watches.remove(at: watch)
    }

    /// Cancels a watch and creates it again, where it was or after an event that it received before.
    private func restartWatch(_ index: Int, _ connection: Int) {
        guard let watch = cancelSomeWatch(index, connection) else { return }
        let received = clients[index].watches[watch].received
        if !received.isEmpty, random.draw(below: 3) > 0 {
            clients[index].watches[watch].next = random.pick(received) + 1
        }
        beginWatch(watch, of: index, on: connection)
    }

    private func cancelSomeWatch(_ index: Int, _ connection: Int) -> Int? {
        guard !clients[index].watches.isEmpty else { return nil }
        let watch = random.draw(below: clients[index].watches.count)
        guard let session = clients[index].watches[watch].session,
            let number = connections[connection].number(of: session)
        else { return nil }
        clients[index].watches[watch].session = nil
        send(.cancel(session: session, number: number), on: connection)
        return watch
    }

    /// Reads no responses for a while.
    private func rest(_ index: Int, _ connection: Int) {
        let length = options.paceNanoseconds * random.within(1...40)
        clients[index].restsUntil = now + length
        schedule(.response(connection: connection, isArrival: false), due: later(length))
    }

    // MARK: Responses

    /// Called when a response arrives, or when the client reads responses again after a pause.
    private func takeResponses(_ number: Int, isArrival: Bool) {
        if isArrival { connections[number].responseArrived() }
        guard !connections[number].isLost else { return }
        if isArrival, world.faults.isCutFromClients(connections[number].member) {
            return breakConnection(number)
        }
        let client = connections[number].client
        guard clients[client].restsUntil <= now else { return }
        var count = 0
        while let response = connections[number].takeResponse() {
            count += 1
            take(response, on: number, client)
        }
        guard count > 0, server.acknowledge(count, on: number) else { return }
        server.schedule(.room(connection: number), due: later(networkDelay()))
    }

    private func take(_ response: WatchResponse, on number: Int, _ client: Int) {
        world.trace.watched(now, client, response.revision)
        if response.lagReasons > 0 { world.marks.hit(.watcherFellBehind) }
        switch response.body {
        case .created(let session, let name):
            connections[number].name(session, name)
            sessions[session].created = response
            if sessions[session].start == 0 { moveOn(session, client, to: response.revision + 1) }
        case .canceled(let session): sessions[session].hasEnded = true
        case .rejected: connections[number].isLost = true
        case .progress(let name):
            let received = name < 0 ? connections[number].allSessions : sessions(called: name, on: number)
            for session in received where !sessions[session].hasEnded {
                sessions[session].received.append(response)
                moveOn(session, client, to: response.revision + 1)
            }
        case .changes(let name, let changes):
            for session in sessions(called: name, on: number) {
                if sessions[session].hasEnded {
                    violate(.w2, "\(sessions[session].name) receives something after its end")
                }
                sessions[session].received.append(response)
                world.counters[.watchEvents] += changes.count
                if let last = changes.last {
                    moveOn(session, client, to: last.current.modified.number + 1, isDelivered: true)
                }
            }
        case .compacted(let name, let floor):
            for session in sessions(called: name, on: number) {
                sessions[session].received.append(response)
                sessions[session].hasEnded = true
                beginAgain(session, client, from: floor, on: number)
            }
        }
    }

    private func sessions(called name: Int64, on number: Int) -> [Int] {
        if let session = connections[number].session(called: name) { return [session] }
        violate(
            .w7,
            "w\(connections[number].client + 1) receives something of watch \(name), which it does not have")
        return []
    }

    private func moveOn(_ session: Int, _ client: Int, to next: Int64, isDelivered: Bool = false) {
        guard let watch = clients[client].watches.firstIndex(where: { $0.session == session }) else { return }
        let before = clients[client].watches[watch].next
        clients[client].watches[watch].next = max(before, next)
        if isDelivered { clients[client].watches[watch].received.append(next - 1) }
    }

    /// The watch needs compacted revisions: the client restarts it at the compacted revision.
    private func beginAgain(_ session: Int, _ client: Int, from floor: Int64, on number: Int) {
        guard let watch = clients[client].watches.firstIndex(where: { $0.session == session }) else { return }
        world.counters[.watchesCompacted] += 1
        clients[client].watches[watch].next = floor
        beginWatch(watch, of: client, on: number)
    }

    // MARK: Checks

    /// W10, V5: in the end, every watch has received all events.
    ///
    /// Requires that all members have the same state. Clients connect only to members in `level`.
    func checkLiveness(of level: [SimulatedMember]) {
        guard let last = level.first?.process?.replica.state.revision.number else { return }
        trusted = level.filter { member in
            member.process?.replica.raft.configuration.learners.contains(member.id) == false
        }.map(\.index)
        for client in clients.indices {
            clients[client].restsUntil = now
            guard let connection = clients[client].connection else { continue }
            takeResponses(connection, isArrival: false)
        }
        let bound = Self.catchUpNanosecondsMax + 100 * options.paceNanoseconds + timeOfTurns(until: last)
        let isDelivered = world.run(nanoseconds: bound) {
            clients.allSatisfy { client in client.watches.allSatisfy { $0.next > last } }
        }
        isActive = false
        guard world.violations.isEmpty, !isDelivered else { return }
        for client in clients {
            for watch in client.watches where watch.next <= last {
                let session = watch.session.map { sessions[$0].name } ?? "a watch of w\(client.index + 1)"
                violate(
                    .w10,
                    "\(session) has received below \(watch.next) only, of \(last) revisions, in the liveness phase")
                return
            }
        }
    }

    private static let catchUpNanosecondsMax: UInt64 = 20_000_000_000

    /// Twice the expected time of the turns that the missing history needs. A quarter of the turns is delayed, by half the maximum on average.
    private func timeOfTurns(until last: Int64) -> UInt64 {
        let missing = clients.flatMap(\.watches).reduce(0) { $0 + max(0, last + 1 - $1.next) }
        return UInt64(missing) * options.turnNanosecondsMax / 8 * 2 / UInt64(options.limits.historyPerTurn)
    }

    /// Checks W1 to W4 and W6 to W10 for every watch. W5 means that they hold wherever a watch was resumed, and from any revision.
    func check(against reference: ReferenceState) {
        let checker = WatchChecker(changes: reference.changes, lastRevision: reference.state.revision.number)
        for session in sessions {
            guard let finding = checker.check(session) else { continue }
            return violate(finding.invariant, "\(session.name) \(finding.text)")
        }
    }
}
