internal import Coordination
internal import Determinism
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import Observability
internal import PeerTransport
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services

/// A member that has read its log: connects the replica in its ``host`` to disk, peers and clients, on one event loop.
///
///     turn:  sockets ─► messages, requests and disk completions are collected
///                    ─► end of turn: the replica steps once for each kind, then ticks; its effects are carried out
///                    ─► one write per connection
///
/// Only the loop's thread may use this class.
final class MemberServer {
    unowned let process: MemberProcess
    let settings: ServerSettings
    let origin: MemberIdentity
    let loop: EventLoop
    let log: Logger
    /// Owns the replica and its queue of input, and runs the services.
    let host: ServiceHost
    let disk: DiskThreads
    let links: PeerLinks
    var revokedCountAtLastCheck = 0
    let observeTurn: (@Sendable (ServiceHost) -> Void)?

    /// Messages that are sent after this turn's responses.
    var commitIndexes: [PeerEnvelope] = []
    var delayedCommits = DelayedCommits()
    var commitTimer: TimerID?
    /// The time of day less the monotonic clock, as the replica knows it.
    var timeOfDayOffset: UInt64?
    /// The exit status of the process once the log is closed.
    var exitWhenClosed = MemberExit.stopped

    let methods = ServiceTable.grpcMethods
    let grpcLimits: GRPC.Limits
    /// Nil if this loop serves the connections itself, and until the client ports are open.
    private(set) var connectionThreads: ConnectionThreads?
    private(set) var sessions = SessionTable()
    var clientConnections = ClientConnections()
    var backlog = ResponseBackpressure()
    let json = JSONAPIServices()
    /// JSON links that received responses in this turn.
    var jsonLinksWithInput: [JSONLink] = []
    var metrics = MemberMetrics()
    var suspicion: LeaderSuspicion

    private(set) lazy var ports = ClientPorts(self)
    private(set) lazy var reporter = ClusterReporter(self)
    private(set) lazy var rewriter = FileRewriter(self)
    private(set) lazy var page = WebPageServer(self)
    var dialedURLs: [MemberID: [String]] = [:]
    lazy var formerURLs = FormerPeerURLs(in: process.folder)
    private(set) lazy var addressSearch = PeerAddressSearch(self)
    /// Nil without `--backup-directory`.
    private(set) var backups: ScheduledBackups?

    var id: MemberID { origin.member }
    var clusterID: UInt64 { origin.clusterID }
    var health: HealthProbes { HealthProbes(member: self) }

    init(of process: MemberProcess, origin: MemberIdentity, host: ServiceHost, disk: DiskThreads) {
        (self.process, self.origin, self.host, self.disk) = (process, origin, host, disk)
        (settings, loop, log, grpcLimits) = (process.settings, process.loop, process.log, process.grpcLimits)
        observeTurn = process.limitChanges.observeTurn
        process.limitChanges.observeStart?(host.node.state)
        links = Self.makeLinks(of: host.node, origin, process)
        suspicion = LeaderSuspicion(of: origin.member, process.options.replica)
    }

    /// Starts the scheduled backups, and opens the ports.
    func open() throws(StartError) {
        if let schedule = settings.backups {
            do throws(SystemError) {
                backups = try ScheduledBackups(schedule, storeID: host.node.storeID, of: self)
            } catch {
                throw StartError("cannot start the threads for backups: \(error)", code: 1)
            }
        }
        // Measure first, because the limits of connections depend on the memory.
        measureMemory()
        try openPeerPort()
        let threads = settings.connectionThreadCount(cores: process.resources.processors)
        connectionThreads = try ConnectionThreads(count: threads, for: self)
        let clientURLs = try ports.open()
        log.info(
            "memory limit", ["bytes": .count(host.memory.limit), "store_bytes": .count(host.memory.storeBytesMax / 2)])
        log.info("ready to serve clients", ["client_urls": .text(clientURLs.joined(separator: ","))])
    }

    /// Why this member does not serve yet; nil if it does. As in etcd, it serves once the cluster has recorded its
    /// current incarnation.
    var obstacle: String? {
        if host.node.state.members[id.rawValue] == host.node.attributes { return nil }
        if !host.node.isAdmitted { return "waiting for the other members of the cluster to start" }
        return host.node.raft.facts.leader == nil
            ? "waiting for a leader: a majority of the members must run" : "registering with the leader"
    }

    func tick() {
        host.enqueueTick()
        watchLeader()
        measureMemory()
    }

    func everySecond() {
        checkSessions()
        closeUntrustedSessions()
        links.closeUntrusted()
        ports.everySecond()
        host.everySecond()
        backups?.everySecond()
        rewriter.everySecond()
        reporter.sendReports()
        process.limitChanges.observeUsage?(host.usageOfCalls())
    }

    // MARK: Sessions

    func makeGRPCSession(_ carrier: SessionCarrier, scope: HTTPSession.Scope = .everything) -> GRPCSession {
        let methods = scope == .everything ? methods : MethodTable([])
        let transport = DirectTransport(carrier, methods: methods, limits: grpcLimits, now: loop.now.nanoseconds)
        switch carrier {
        case .json(let link): return makeGRPCSession(over: transport, scope: scope, account: link.account)
        case .socket(let connection):
            let session = makeGRPCSession(over: transport, scope: scope)
            connection.countOutput(in: session.account)
            return session
        }
    }

    /// - Parameter account: that of the client's connection, if the session is not that connection itself.
    func makeGRPCSession(
        over transport: any CallTransport, scope: HTTPSession.Scope = .everything, account: MemoryAccount? = nil
    ) -> GRPCSession {
        let session = GRPCSession(
            number: sessions.newNumber(), transport: transport, scope: scope, account: account, member: self)
        sessions.grpc[session.number] = session
        return session
    }

    func makeHTTPSession(_ connection: Reactor.Connection, scope: HTTPSession.Scope = .everything) -> HTTPSession {
        let session = HTTPSession(number: sessions.newNumber(), connection: connection, scope: scope, member: self)
        sessions.web[session.number] = session
        return session
    }

    func hasOutput(_ session: GRPCSession) { sessions.dirty.append(session) }

    func ended(_ session: GRPCSession) { sessions.grpc[session.number] = nil }

    func ended(_ session: HTTPSession) { sessions.web[session.number] = nil }

    func flushSessions() {
        guard !sessions.dirty.isEmpty else { return }
        var flushed: [GRPCSession] = []
        swap(&flushed, &sessions.dirty)
        for session in flushed { session.flush() }
    }

    private func checkSessions() {
        for number in sessions.grpc.keys.sorted() { sessions.grpc[number]?.checkDeadlines(now: loop.now) }
        for number in sessions.web.keys.sorted() { sessions.web[number]?.checkDeadlines(now: loop.now) }
        page.feeds.checkDeadlines()
    }

    // MARK: Stopping

    /// Transfers leadership, completes waiting requests, closes the log, and then stops the process.
    func leave() {
        ports.close()
        step(.handOver)
        for number in sessions.grpc.keys.sorted() { sessions.grpc[number]?.shutDown() }
        closeWhenHandedOver(timeLimit: settings.electionMilliseconds / MemberServer.leavePollMilliseconds)
    }

    private static let leavePollMilliseconds = 10

    /// Waits until another member is the leader, at most one election timeout, then closes the log.
    private func closeWhenHandedOver(timeLimit: Int) {
        if host.node.raft.isLeader, timeLimit > 0, host.node.raft.configuration.voters.count > 1 {
            loop.schedule(after: .milliseconds(MemberServer.leavePollMilliseconds)) { [unowned self] in
                closeWhenHandedOver(timeLimit: timeLimit - 1)
            }
            return
        }
        step(.close)
        limitTimeToClose()
    }

    /// A disk that is full or does not respond must not keep the process running.
    func limitTimeToClose() {
        loop.schedule(after: .seconds(5)) { [unowned self] in process.stop(exitWhenClosed) }
    }

    /// Call this when the loop has ended.
    func stopClients() {
        ports.removeSocketFiles()
        connectionThreads?.stop()
    }

    /// Call this when the disk threads have ended too.
    func stopThreads() {
        host.stop()
        json.stop()
        reporter.stop()
        rewriter.stop()
        backups?.stop()
    }
}

extension MemberServer: MemberFacts {
    var backupsBeingSent: Int { sessions.grpc.values.reduce(0) { $0 + $1.backups } }

    var backupProblems: [String] { backups?.problems ?? [] }

    func rewriteFiles(then completion: @escaping (String?) -> Void) { rewriter.request(completion) }

    func overview(_ request: InspectRequest, stuckWork: [Finding], isForRoot: Bool) -> ClusterOverview {
        reporter.overview(request, stuckWork: stuckWork, isForRoot: isForRoot)
    }
}
