internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HTTP2
internal import LinuxSystem
internal import MVCC
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import Storage
internal import TLS
internal import PeerTransport

/// One member of a cluster: connects the replica in its ``host`` to disk, peers and clients, on one event loop.
///
///     turn:  sockets ─► messages, requests and disk completions are collected
///                    ─► end of turn: the replica steps once for each kind, then ticks; its effects are carried out
///                    ─► one write per connection
///
/// Only the loop's thread may use this class.
final class MemberServer {
    let settings: ServerSettings
    let limitChanges: MemberLimits
    private(set) var origin: MemberIdentity?
    let loop: EventLoop
    let log: Logger
    let methods = ServiceTable.grpcMethods
    let grpcLimits: GRPC.Limits
    var handshakeNanoseconds: UInt64 { grpcLimits.transport.handshakeNanoseconds }
    /// Owns the replica and its queue of input, and runs the services.
    let host: ServiceHost
    /// 0, in cluster 0, until a joining member has learned its ID.
    var id: MemberID { origin?.member ?? MemberID(0) }
    var clusterID: UInt64 { origin?.clusterID ?? 0 }

    let certificates: Certificates
    /// The path of the member's files, see ``MemberFolder``.
    let folder: String
    private let directoryLock: DirectoryLock
    private let freeBytes: Int
    var disk: DiskThreads?
    var links: PeerLinks?
    /// Nil if this loop serves the connections itself, and until the client ports are open.
    private(set) var connectionThreads: ConnectionThreads?
    private var listeners: [Listener] = []
    var socketFiles = SocketFileKeeper()

    private var recovery: ReplicaRecovery?
    /// Disk completions of this turn, until the replica exists.
    private var recoveryCompletions: [DiskCompletion] = []
    /// The log already says that the disk is too full to start.
    private(set) var waitsForSpace = false
    /// Set while a joining member asks the cluster for its identity.
    var search: JoinProbe?
    /// Set while a peer cannot be reached and the other members are asked for its address.
    var addressSearch: PeerAddressLookup?
    var addressSearchNext = Instant(nanoseconds: 0)
    private(set) var exit: MemberExit?
    var isLeaving = false

    /// Messages that are sent after this turn's responses.
    var commitIndexes: [PeerEnvelope] = []
    /// The time of day less the monotonic clock, as the replica knows it.
    var timeOfDayOffset: UInt64?

    var clientConnections = ClientConnections()
    var abuse = AbuseTracker()
    var backlog = ResponseBackpressure()
    let resources = ResourceLimits.current
    /// Free memory is not returned to the kernel before this time.
    var nextTrim = Instant(nanoseconds: 0)
    let bufferedRequests = BufferedRequest.Total()
    /// The member has applied its log and told that it is ready.
    var hasServed = false
    var rejectionsLoggedNext = Instant(nanoseconds: 0)
    var rejectionsNotLogged = 0
    var metrics = MemberMetrics()
    /// Nil without `--backup-directory`, and until the log is read.
    private(set) var backups: ScheduledBackups?
    var overviewState = OverviewState()
    private(set) lazy var pages = PageFeeds(member: self)
    let json = JSONAPIServices()
    /// Gateway links that received responses in this turn.
    var jsonLinksWithInput: [JSONLink] = []
    var sessions: [UInt32: GRPCSession] = [:]
    var webSessions: [UInt32: HTTPSession] = [:]
    private var nextSession: UInt32 = MemberServer.firstSession
    private var dirty: [GRPCSession] = []
    /// What has been reported to the service manager.
    var serviceReport = ServiceReport()
    var notifications = ManagerNotifications()
    /// The exit status of the process once the log is closed.
    var exitWhenClosed = MemberExit.stopped

    /// Lower session numbers are the member's own.
    static let firstSession: UInt32 = 1

    /// - Parameter waitsForClients: whether a gRPC client may take any time to read and to write, as in a test on a busy machine.
    @_optimize(none)
    init(
        settings: ServerSettings, log: Logger, limits changes: MemberLimits = MemberLimits(),
        waitsForClients: Bool = false
    ) throws(StartError) {
        (self.settings, limitChanges) = (settings, changes)
        self.log = log.scoped(to: "server", ["member": .text(settings.name)])
        var limits = GRPC.Limits()
        limits.messageBytesMax = settings.requestBytesMax + MemberServer.requestOverheadBytes
        limits.assembledBytesMax = max(
            limits.assembledBytesMax, limits.messageBytesMax + MemberServer.assembledBytesBesideLargest)
        if settings.streamsMax > 0 { limits.transport.streamsMax = settings.streamsMax }
        // `GRPCSession` handles stalled clients instead, depending on the memory that is available.
        limits.transport.streamStallNanoseconds = 0
        if waitsForClients {
            (limits.transport.handshakeNanoseconds, limits.transport.headersNanoseconds) = (0, 0)
            (limits.transport.dataFrameNanoseconds, limits.transport.writeStallNanoseconds) = (0, 0)
            limits.messageNanoseconds = 1 << 60
        }
        grpcLimits = limits
        certificates = try Certificates(settings, self.log)

        var loopLimits = LoopLimits()
        loopLimits.lateAfter = .milliseconds(settings.electionMilliseconds / 2)
        let loopLog = self.log
        do throws(SystemError) {
            loop = try EventLoop(limits: loopLimits, log: { loopLog.warn("event loop error", ["what": .text($0)]) })
        } catch {
            throw StartError("cannot make an event loop: \(error)", code: 1)
        }
        host = try ServiceHost(
            settings, loop, self.log, responseBytesMax: limits.sentMessageBytesMax,
            memoryLimit: settings.memoryLimit.bytes(available: resources.memoryBytes))
        folder = try MemberFolder.path(in: settings.dataDirectory)
        let directory = try Self.openDirectory(folder)
        freeBytes = (try? directory.freeBytes()) ?? .max
        do throws(DirectoryLock.Failure) {
            directoryLock = try DirectoryLock(directory, name: DiskExecutor.lockName)
        } catch {
            let hint = if case .inUse = error { "; a directory serves one member at a time" } else { "" }
            throw StartError("--data-dir: \(error)\(hint)", code: 1)
        }
        try MemberFolder.finishReplacement(in: directory, self.log)
        try EtcdImport.prepare(directory, settings, self.log)
        try ForceNewCluster.prepare(directory, settings, self.log)
        origin = try Self.origin(in: directory, settings, self.log)
        MemberFolder.protect(folder, in: settings.dataDirectory)
        do throws(SystemError) {
            disk = try DiskThreads(DiskExecutor(directory), on: loop) { [unowned self] completions in
                if host.node == nil {
                    recoveryCompletions += completions
                } else {
                    host.enqueue(completions: completions)
                }
            }
        } catch {
            throw StartError("cannot start the disk threads: \(error)", code: 1)
        }
    }

    func become(_ origin: MemberIdentity) { self.origin = origin }

    private static func openDirectory(_ path: String) throws(StartError) -> Directory {
        do throws(SystemError) {
            return try Directory.create(path)
        } catch {
            throw StartError("--data-dir: \(error)", code: 1)
        }
    }

    /// etcd allows a message to exceed the maximum request size by this much, for fields of the transport.
    static let requestOverheadBytes = 512 << 10

    /// Memory of a connection for unfinished messages, in addition to one of the maximum size.
    private static let assembledBytesBesideLargest = 8 << 20

    /// Runs until the member stops or fails.
    func run() -> MemberExit {
        // If the limit cannot be raised, fewer clients fit, and the member pauses accepting them.
        _ = try? ThisProcess.raiseDescriptorLimit()
        if settings.requestBytesMax > SettingsLimits.requestBytesRecommended {
            log.warn(
                "--max-request-bytes is above the recommended limit: each request of that size delays all others",
                [
                    "max_request_bytes": .count(settings.requestBytesMax),
                    "recommended": .count(Int(SettingsLimits.requestBytesRecommended)),
                ])
        }
        do throws(SystemError) {
            var signals: [Signal] = [.terminate, .interrupt]
            if limitChanges.readLinkFaults != nil { signals.append(.urgent) }
            #if Mutations
                signals.append(Self.changingSignal)
            #endif
            try loop.onSignals(signals) { [unowned self] signal in
                #if Mutations
                    if signal == Self.changingSignal { return changeByte() }
                #endif
                if signal == .urgent { applyLinkFaults() } else { leave(because: signal) }
            }
            loop.onEndOfTurn { [unowned self] in endTurn() }
            loop.scheduleRepeating(every: .nanoseconds(Int64(clamping: replicaOptions.tickNanoseconds))) {
                [unowned self] in
                host.enqueueTick()
                measureMemory()
            }
            loop.scheduleRepeating(every: .seconds(1)) { [unowned self] in
                checkSessions()
                retryRecovery()
                sendNotifications()
                host.everySecond()
                backups?.everySecond()
                sendReports()
                limitChanges.observeUsage?(host.usageOfCalls())
            }
            loop.scheduleRepeating(every: .milliseconds(settings.watchProgressMilliseconds)) { [unowned self] in
                host.sendWatchProgress()
            }
            loop.scheduleRepeating(every: PeerProbes.interval) { [unowned self] in probePeers() }
            loop.scheduleRepeating(every: .seconds(10)) { [unowned self] in certificates.refresh() }
            beginReporting()
            if origin == nil { join() } else { startRecovery() }
            try loop.run()
        } catch {
            stop(.failed(code: 1, "the event loop failed: \(error)"))
        }
        reportStopping()
        socketFiles.removeAll()
        connectionThreads?.stop()
        disk?.stop()
        host.stop()
        overviewState.thread?.stop()
        backups?.stop()
        loop.closeAll()
        return exit ?? .stopped
    }

    /// Ends the loop after this turn.
    func stop(_ exit: MemberExit) {
        if self.exit == nil { self.exit = exit }
        loop.stop()
    }

    // MARK: Starting

    @_optimize(none)
    func startRecovery() {
        guard let origin else { return }
        let identity = Identity(clusterID: clusterID, memberID: id, storeID: SystemRandom.seed())
        var storage = Self.storageOptions(settings, in: folder, freeBytes: freeBytes)
        limitChanges.storage(&storage)
        var recovery = ReplicaRecovery(
            member: id, options: replicaOptions,
            storage: DurableLog(options: storage, identity: identity),
            start: origin.start,
            description: MemberDescription(
                name: settings.name,
                clientURLs: settings.advertiseClientURLs.map(\.description)
                    + settings.advertiseClientFiles.map(\.description),
                version: ServerSettings.version),
            seed: SystemRandom.seed())
        let progress = recovery.begin(now: loop.now)
        self.recovery = recovery
        go(on: progress)
    }

    func advanceRecovery() {
        guard !recoveryCompletions.isEmpty else { return }
        let completions = recoveryCompletions
        recoveryCompletions = []
        measureMemory()
        guard let progress = recovery?.completed(completions, now: loop.now) else { return }
        go(on: progress)
    }

    /// Retries the start of a member whose disk was too full.
    private func retryRecovery() {
        guard let progress = recovery?.retry(now: loop.now) else { return }
        go(on: progress)
    }

    private func go(on progress: ReplicaRecovery.Progress) {
        switch progress {
        case .working(let operations):
            disk?.submit(operations)
            if !waitsForSpace, recovery?.isOutOfSpace == true {
                waitsForSpace = true
                log.error(
                    "disk full: this member starts when there is free space",
                    ["directory": .text(settings.dataDirectory)])
            }
        case .failed(let failure): stop(MemberExit(failure, member: id, directory: folder))
        case .ready(let node, let recovered, let operations):
            recovery = nil
            host.start(
                node, entries: recovered.entries, clusterID: clusterID,
                isInitialMember: origin?.start != .existingCluster)
            disk?.submit(operations)
            log.info(
                "log recovered",
                [
                    "first": .unsigned(node.raft.firstIndex.position), "last": .unsigned(node.raft.lastIndex.position),
                    "last_term": .unsigned(node.raft.lastTerm.number),
                    "term": .unsigned(node.raft.term.number), "torn_tail": .flag(recovered.hadTornTail),
                    "snapshot": .unsigned(recovered.snapshot?.index.position ?? 0),
                    "incarnation": .unsigned(recovered.incarnation),
                ])
            for name in recovered.damagedSnapshots {
                log.warn("ignored a damaged snapshot: no data is lost", ["file": .text(name.rawValue)])
            }
            warnOfLoss(recovered)
            do throws(StartError) {
                try checkFlags(against: node)
                try startBackups(storeID: node.storeID)
            } catch {
                return stop(.failed(code: error.code, error.message))
            }
            openPorts()
        }
    }

    private func startBackups(storeID: UInt64) throws(StartError) {
        guard let schedule = settings.backups else { return }
        do throws(SystemError) {
            backups = try ScheduledBackups(schedule, storeID: storeID, of: self)
        } catch {
            throw StartError("cannot start the threads for backups: \(error)", code: 1)
        }
    }

    @_optimize(none)
    private func warnOfLoss(_ recovered: RecoveredLog) {
        let promised = recovered.hardState.promisedEnd
        for place in recovered.damage {
            log.warn(
                promised == nil
                    ? "found earlier damage in the log: the lost entries have been replaced"
                    : "log damaged: this member has lost acknowledged entries and must recover them from its peers. Keep the other members running.",
                [
                    "file": .text(place.file.rawValue), "offset": .count(place.offset),
                    "first_lost_index": .unsigned(place.firstLostIndex.position),
                ])
        }
        guard let promised else { return }
        log.warn(
            "recovering lost log entries from peers; this member cannot become leader until done",
            [
                "has_through": .unsigned(
                    recovered.entries.last?.index.position ?? recovered.snapshot?.index.position ?? 0),
                "promised_through": .unsigned(promised.index.position), "term": .unsigned(promised.term.number),
            ])
    }

    @_optimize(none)
    private func openPorts() {
        do throws(StartError) {
            try openPeerPort()
            let threads = settings.connectionThreadCount(cores: resources.processors)
            connectionThreads = try ConnectionThreads(count: threads, for: self)
            var clientURLs: [String] = []
            for (endpoint, allowsPlain) in settings.clientPorts {
                let listener = try listen(endpoint, "--listen-client-urls", allowsPlain: allowsPlain)
                listeners.append(listener)
                clientURLs.append("\(endpoint.isSecure ? "https" : "http")://\(listener.address)")
            }
            for file in settings.listenClientFiles {
                listeners.append(try listen(file, "--listen-client-urls"))
                clientURLs.append(file.description)
            }
            for endpoint in settings.listenHTTPURLs { listeners.append(try listenForHTTP(endpoint)) }
            for endpoint in settings.listenMetricsURLs { listeners.append(try listenForProbes(endpoint)) }
            log.info(
                "memory limit",
                ["bytes": .count(host.memory.limit), "store_bytes": .count(host.memory.storeBytesMax / 2)])
            log.info("ready to serve clients", ["client_urls": .text(clientURLs.joined(separator: ","))])
        } catch {
            stop(.failed(code: error.code, error.message))
        }
    }

    // MARK: Sessions

    func makeGRPCSession(_ carrier: SessionCarrier, scope: HTTPSession.Scope = .everything) -> GRPCSession {
        let methods = scope == .everything ? methods : MethodTable([])
        let transport = DirectTransport(carrier, methods: methods, limits: grpcLimits, now: loop.now.nanoseconds)
        return makeGRPCSession(over: transport, scope: scope)
    }

    func makeGRPCSession(over transport: any CallTransport, scope: HTTPSession.Scope = .everything) -> GRPCSession {
        let session = GRPCSession(number: newSessionNumber(), transport: transport, scope: scope, member: self)
        sessions[session.number] = session
        return session
    }

    func makeHTTPSession(_ connection: Reactor.Connection, scope: HTTPSession.Scope = .everything) -> HTTPSession {
        let session = HTTPSession(number: newSessionNumber(), connection: connection, scope: scope, member: self)
        webSessions[session.number] = session
        return session
    }

    private func newSessionNumber() -> UInt32 {
        repeat {
            nextSession = nextSession == .max ? MemberServer.firstSession : nextSession + 1
        } while sessions[nextSession] != nil || webSessions[nextSession] != nil
        return nextSession
    }

    func hasOutput(_ session: GRPCSession) { dirty.append(session) }

    func ended(_ session: GRPCSession) { sessions[session.number] = nil }

    func ended(_ session: HTTPSession) { webSessions[session.number] = nil }

    func flushSessions() {
        guard !dirty.isEmpty else { return }
        var flushed: [GRPCSession] = []
        swap(&flushed, &dirty)
        for session in flushed { session.flush() }
    }

    private func checkSessions() {
        for number in sessions.keys.sorted() { sessions[number]?.checkDeadlines(now: loop.now) }
        for number in webSessions.keys.sorted() { webSessions[number]?.checkDeadlines(now: loop.now) }
        pages.checkDeadlines()
    }

    // MARK: Stopping

    /// Transfers leadership, completes waiting requests and stops. A second call stops the member at once.
    @_optimize(none)
    func leave(because signal: Signal) {
        guard !isLeaving else {
            stop(.stopped)
            return
        }
        isLeaving = true
        reportStopping()
        log.info("stopping", ["signal": .text(signal.description)])
        for listener in listeners { listener.close() }
        guard host.node != nil else {
            stop(.stopped)
            return
        }
        step(.handOver)
        for number in sessions.keys.sorted() { sessions[number]?.shutDown() }
        closeWhenHandedOver(timeLimit: settings.electionMilliseconds / MemberServer.leavePollMilliseconds)
    }

    private static let leavePollMilliseconds = 10

    /// Waits until another member is the leader, at most one election timeout, then closes the log.
    @_optimize(none)
    private func closeWhenHandedOver(timeLimit: Int) {
        if host.node?.raft.isLeader == true, timeLimit > 0, (host.node?.raft.configuration.voters.count ?? 0) > 1 {
            loop.schedule(after: .milliseconds(MemberServer.leavePollMilliseconds)) { [unowned self] in
                closeWhenHandedOver(timeLimit: timeLimit - 1)
            }
            return
        }
        step(.close)
        // A disk that does not respond must not keep the process running.
        loop.schedule(after: .seconds(5)) { [unowned self] in stop(.stopped) }
    }
}

extension MemberServer: MemberFacts {
    var backupsBeingSent: Int { sessions.values.reduce(0) { $0 + $1.backups } }

    var backupProblems: [String] { backups?.problems ?? [] }
}
