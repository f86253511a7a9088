internal import Coordination
internal import Determinism
internal import MVCC
internal import Raft
internal import Replica

/// How members serve watches: with the server's own ``WatchStreams``, in separate turns.
final class WatchServer: EventHandler, MemberObserver {
    enum Event {
        /// A request arrives at the member.
        case request(connection: Int)
        /// The member learns that the client has read responses.
        case room(connection: Int)
        /// The member learns that the client has disconnected.
        case closed(connection: Int)
        /// A member sends new events to its watches.
        case turn(member: Int, incarnation: UInt32)
        /// A member sends progress notifications to idle watches.
        case progress(member: Int, incarnation: UInt32)
    }

    unowned let world: World
    private unowned let workload: WatchWorkload
    private let options: WatchWorkloadOptions
    private var byMember = [MemberWatches?](repeating: nil, count: RunOptions.membersMax)

    init(for workload: WatchWorkload) {
        world = workload.world
        self.workload = workload
        options = workload.world.options.watch
    }

    func handle(_ event: Event) {
        switch event {
        case .request(let connection): takeRequest(connection, event)
        case .room(let connection): makeRoom(connection, event)
        case .closed(let connection): endStream(connection, event)
        case .turn(let index, let incarnation):
            if isDue(event, at: index, incarnation) { turnWatches(of: members[index]) }
        case .progress(let index, let incarnation):
            if isDue(event, at: index, incarnation) { sendProgress(of: members[index]) }
        }
    }

    /// The watches of the member's current process; nil until its first watch.
    private func watches(of member: SimulatedMember) -> MemberWatches? {
        guard let serving = byMember[member.index], serving.incarnation == member.incarnation else { return nil }
        return serving
    }

    // MARK: Requests

    /// A client's request arrives at its member.
    private func takeRequest(_ number: Int, _ event: Event) {
        let (index, incarnation) = (workload.connections[number].member, workload.connections[number].incarnation)
        let member = members[index]
        guard !workload.connections[number].isLost else { return }
        guard !world.faults.isCutFromClients(index), member.isUp, member.incarnation == incarnation else {
            return workload.breakConnection(number)
        }
        guard isDue(event, at: index, incarnation), let process = member.process,
            let request = workload.connections[number].takeRequest()
        else { return }
        let view = process.replica.state.view
        let serving = makeWatches(member, view)
        serving.sink.begin(view)
        let stream: WatchStreamID
        if let known = workload.connections[number].stream {
            stream = known
        } else {
            stream = serving.streams.open()
            workload.connections[number].stream = stream
            serving.sink.open(stream, number)
        }
        if process.replica.raft.configuration.learners.contains(member.id) {
            serving.sink.respond(.rejected, on: stream)
        } else {
            serve(request, on: stream, serving, view)
        }
        workload.deliver(serving.sink.takeOutbox())
        protectWatchedVersions(process, serving)
        scheduleTurn(of: member)
    }

    private func serve(
        _ request: WatchConnection.Request, on stream: WatchStreamID, _ serving: MemberWatches, _ view: StoreView
    ) {
        switch request {
        case .create(let session, let wantsProgress, let requested):
            guard let number = serving.streams.number(for: requested, of: stream) else { return }
            let (interest, start) = (workload.sessions[session].interest, workload.sessions[session].start)
            serving.sink.respond(.created(session: session, number: number), on: stream)
            serving.streams.add(
                interest, from: start == 0 ? nil : Revision(start), as: number, to: stream,
                wantsProgress: wantsProgress, wantsFragments: false, on: view)
        case .cancel(let session, let number):
            guard serving.streams.remove(number, of: stream) else { return }
            serving.sink.respond(.canceled(session: session), on: stream)
        case .progress:
            switch serving.streams.progress(of: stream) {
            case .ofAll(let through):
                serving.sink.respond(.progress(number: -1), at: through.number, on: stream)
            case .ofEach(let watchers):
                for watcher in watchers {
                    serving.sink.respond(.progress(number: watcher.number), at: watcher.through.number, on: stream)
                }
            }
        }
    }

    /// Creates the watch streams of a process for its first watch, so that processes without watches do no work for them.
    private func makeWatches(
        _ member: SimulatedMember, _ view: StoreView
    ) -> MemberWatches {
        if let serving = watches(of: member) {
            if serving.streams.watcherCount == 0 { _ = serving.streams.advance(on: view, to: serving.sink) }
            return serving
        }
        let sink = SimulatedWatchSink(windowResponses: options.windowResponses)
        let serving = MemberWatches(
            WatchStreams(after: view, limits: options.limits), sink, incarnation: member.incarnation)
        byMember[member.index] = serving
        schedule(
            .progress(member: member.index, incarnation: member.incarnation),
            due: later(options.progressNanoseconds))
        return serving
    }

    // MARK: Turns

    func didInstallSnapshot(_ member: SimulatedMember) {
        guard let serving = watches(of: member) else { return }
        serving.sink.didInstallSnapshot()
        if serving.streams.watcherCount > 0 { world.marks.hit(.snapshotWhileWatched) }
    }

    func didStep(_ member: SimulatedMember) {
        guard let process = member.process, let serving = watches(of: member), !serving.isTurnDue else { return }
        let view = process.replica.state.view
        if let from = process.replica.watchedFrom, from <= view.compacted { world.marks.hit(.sweepWaited) }
        guard serving.streams.isDue(on: view) else { return }
        scheduleTurn(of: member)
    }

    /// Schedules a turn. Several steps may happen until then; watches get their events at the turn.
    private func scheduleTurn(of member: SimulatedMember) {
        guard let serving = watches(of: member), !serving.isTurnDue else { return }
        serving.isTurnDue = true
        let extra = options.turnNanosecondsMax
        let delay = extra > 0 && workload.random.draw(below: 4) == 0 ? workload.random.draw(below: extra) : 0
        schedule(
            .turn(member: member.index, incarnation: member.incarnation),
            due: later(Self.watchTurnNanoseconds + delay))
    }

    private static let watchTurnNanoseconds: UInt64 = 20_000

    private func turnWatches(of member: SimulatedMember) {
        guard let process = member.process, let serving = watches(of: member) else { return }
        serving.isTurnDue = false
        let view = process.replica.state.view
        serving.sink.begin(view)
        let turn = serving.streams.advance(on: view, to: serving.sink)
        workload.deliver(serving.sink.takeOutbox())
        protectWatchedVersions(process, serving)
        checkDelay(of: serving, at: member, isOwing: serving.streams.isDue(on: view))
        if turn.wantsAnother { scheduleTurn(of: member) }
    }

    /// W10: a watch that keeps up gets events soon, whatever other watches do.
    private func checkDelay(of serving: MemberWatches, at member: SimulatedMember, isOwing: Bool) {
        guard isOwing else { return serving.owesSince = nil }
        let since = serving.owesSince ?? now
        serving.owesSince = since
        guard member.pausedAt < since, member.stepNanoseconds == 0 else { return serving.owesSince = nil }
        if now - since > Self.delayNanosecondsMax + 64 * options.turnNanosecondsMax {
            violate(
                .w10,
                "m\(member.index + 1) has not sent its synced watchers something for \((now - since) / 1_000_000) ms"
            )
        }
    }

    /// Enough for thousands of changes with a limit of one change per turn.
    private static let delayNanosecondsMax: UInt64 = 500_000_000

    private func sendProgress(of member: SimulatedMember) {
        guard let process = member.process, let serving = watches(of: member) else { return }
        schedule(
            .progress(member: member.index, incarnation: member.incarnation),
            due: later(options.progressNanoseconds))
        serving.sink.begin(process.replica.state.view)
        serving.streams.reportProgressOfIdle(to: serving.sink)
        workload.deliver(serving.sink.takeOutbox())
    }

    /// Keeps versions that watches still need from being swept.
    private func protectWatchedVersions(_ process: SimulatedMember.Process, _ serving: MemberWatches) {
        process.replica.watchedFrom = serving.streams.watchedFrom
    }

    // MARK: Room and closed streams

    /// The client has read some responses. Returns whether the member has to be notified that there is room.
    func acknowledge(_ count: Int, on number: Int) -> Bool {
        let member = members[workload.connections[number].member]
        guard let stream = workload.connections[number].stream,
            member.incarnation == workload.connections[number].incarnation
        else { return false }
        return watches(of: member)?.sink.taken(count, of: stream) ?? false
    }

    /// The member learns that the client has read some responses.
    private func makeRoom(_ number: Int, _ event: Event) {
        guard let (member, serving, stream) = served(number, event) else { return }
        serving.sink.resume(stream)
        serving.streams.resume(stream)
        scheduleTurn(of: member)
    }

    /// The member learns that the client has disconnected.
    private func endStream(_ number: Int, _ event: Event) {
        guard let (member, serving, stream) = served(number, event) else { return }
        workload.connections[number].stream = nil
        serving.streams.close(stream)
        serving.sink.close(stream)
        if let process = member.process { protectWatchedVersions(process, serving) }
    }

    private func served(
        _ number: Int, _ event: Event
    ) -> (SimulatedMember, MemberWatches, WatchStreamID)? {
        let (index, incarnation) = (workload.connections[number].member, workload.connections[number].incarnation)
        guard members[index].incarnation == incarnation, isDue(event, at: index, incarnation),
            let stream = workload.connections[number].stream,
            let serving = watches(of: members[index])
        else { return nil }
        return (members[index], serving, stream)
    }
}

/// The watches at a member's process: the server's own ``WatchStreams``, and a sink that replaces the connections.
private final class MemberWatches {
    let incarnation: UInt32
    var streams: WatchStreams
    let sink: SimulatedWatchSink
    /// Whether a turn is scheduled.
    var isTurnDue = false
    /// Since when synced watches have waited for an event; nil if none do.
    var owesSince: UInt64?

    init(_ streams: WatchStreams, _ sink: SimulatedWatchSink, incarnation: UInt32) {
        self.incarnation = incarnation
        self.streams = streams
        self.sink = sink
    }
}
