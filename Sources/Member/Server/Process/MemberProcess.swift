internal import Determinism
internal import GRPC
internal import HTTP2
internal import LinuxSystem
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import Storage

/// One run of a member, from the lock on its directory to its exit. It owns the event loop, the signals and the timers.
///
///     MemberStartup: identity, log ──► MemberServer: peers, clients ──► exit
///
/// Only the loop's thread may use this class.
final class MemberProcess {
    let settings: ServerSettings
    let limitChanges: MemberLimits
    let options: MemberOptions
    let loop: EventLoop
    let log: Logger
    let grpcLimits: GRPC.Limits
    let certificates: Certificates
    let resources = ResourceLimits.current
    /// The path of the member's files, see ``MemberFolder``.
    let folder: String
    private let directoryLock: DirectoryLock
    private var disk: DiskThreads?
    /// Nil once the log is read.
    private var startup: MemberStartup?
    /// Nil until the log is read.
    private(set) var server: MemberServer?
    private let manager: ServiceManagerLink
    private var exit: MemberExit?
    private(set) var isLeaving = false
    /// The member has applied its log and reported that it is ready.
    private var hasServed = false
    /// Free memory is not returned to the kernel before this time.
    private var nextTrim = Instant(nanoseconds: 0)

    /// - Parameter waitsForClients: whether a gRPC client may take any time to read and to write, as in a test on a busy machine.
    init(
        settings: ServerSettings, log: Logger, limits changes: MemberLimits = MemberLimits(),
        waitsForClients: Bool = false
    ) throws(StartError) {
        (self.settings, limitChanges) = (settings, changes)
        self.log = log.scoped(to: "server", ["member": .text(settings.name)])
        grpcLimits = MemberOptions.grpcLimits(settings, waitsForClients: waitsForClients)
        certificates = try Certificates(settings, self.log)

        let memoryLimit = settings.memoryLimit.bytes(available: resources.memoryBytes)
        let openFiles = OpenFiles.raised()
        var loopLimits = LoopLimits()
        loopLimits.acceptedDescriptorsMax = openFiles.clientsMax
        loopLimits.descriptorsWithLargeBuffers = MemberOptions.descriptorsWithLargeBuffers(memory: memoryLimit)
        loopLimits.lateAfter = .milliseconds(settings.electionMilliseconds / 2)
        let loopLog = self.log
        do throws(SystemError) {
            loop = try EventLoop(limits: loopLimits, log: { loopLog.warn("event loop error", ["what": .text($0)]) })
        } catch {
            throw StartError("cannot make an event loop: \(error)", code: 1)
        }
        manager = ServiceManagerLink(settings.serviceManager, self.log)
        var setup = try ServiceSetup(
            settings, loop, self.log, responseBytesMax: grpcLimits.sentMessageBytesMax, memoryLimit: memoryLimit)
        setup.sliceMax = changes.sliceMax
        setup.memory.parts.clients = min(setup.memory.parts.clients, changes.clientBytesMax)
        options = MemberOptions(
            settings: settings, memory: setup.memory.parts, openFiles: openFiles, limitChanges: changes)
        folder = try MemberFolder.path(in: settings.dataDirectory)
        let directory = try Self.openDirectory(folder)
        let freeBytes = (try? directory.freeBytes()) ?? .max
        do throws(DirectoryLock.Failure) {
            directoryLock = try DirectoryLock(directory, name: DiskExecutor.lockName)
        } catch {
            if case .system(let error) = error { throw MemberFolder.unusable(error) }
            throw StartError("--data-dir: \(error); a directory serves one member at a time", code: 1)
        }
        try MemberFolder.finishReplacement(in: directory, self.log)
        try EtcdImport.prepare(directory, settings, self.log)
        try ForceNewCluster.prepare(directory, settings, changes, self.log)
        let beginning = try MemberStartup.beginning(in: directory, settings, changes, self.log)
        MemberFolder.protect(folder, in: settings.dataDirectory)
        do throws(SystemError) {
            let disk = try DiskThreads(DiskExecutor(directory), on: loop) { [unowned self] completions in
                if let server { server.host.enqueue(completions: completions) } else { startup?.enqueue(completions) }
            }
            self.disk = disk
            startup = MemberStartup(of: self, beginning: beginning, disk: disk, freeBytes: freeBytes, setup: setup)
        } catch {
            throw StartError("cannot start the disk threads: \(error)", code: 1)
        }
    }

    static func openDirectory(_ path: String) throws(StartError) -> Directory {
        do throws(SystemError) {
            return try Directory.create(path)
        } catch {
            throw MemberFolder.unusable(error)
        }
    }

    /// Runs until the member stops or fails.
    func run() -> MemberExit {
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
            try loop.onSignals(signals) { [unowned self] signal in
                if signal == .urgent { server?.applyLinkFaults() } else { leave(because: signal) }
            }
            startTimers()
            report()
            startup?.begin()
            try loop.run()
        } catch {
            stop(.failed(code: 1, "the event loop failed: \(error)"))
        }
        manager.reportStopping()
        startup?.listener?.cancel()
        server?.stopClients()
        disk?.stop()
        server?.stopThreads()
        loop.closeAll()
        return exit ?? .stopped
    }

    private func startTimers() {
        loop.onEndOfTurn { [unowned self] in
            startup?.endTurn()
            server?.endTurn()
        }
        loop.scheduleRepeating(every: .nanoseconds(Int64(clamping: options.replica.tickNanoseconds))) {
            [unowned self] in
            if let server { server.tick() } else { startup?.tick() }
        }
        loop.scheduleRepeating(every: .seconds(1)) { [unowned self] in
            manager.sendUnsent()
            if let server { server.everySecond() } else { startup?.retry() }
        }
        loop.scheduleRepeating(every: .milliseconds(settings.watchProgressMilliseconds)) { [unowned self] in
            server?.host.sendWatchProgress()
        }
        loop.scheduleRepeating(every: PeerProbes.interval) { [unowned self] in server?.probePeers() }
        loop.scheduleRepeating(every: .seconds(10)) { [unowned self] in certificates.refresh() }
        if let watchdog = settings.serviceManager?.watchdogMicroseconds {
            loop.scheduleRepeating(every: .microseconds(watchdog / 2)) { [unowned self] in manager.reportAlive() }
        }
    }

    /// Call this when the log is read.
    func serve(with server: MemberServer) throws(StartError) {
        (self.server, startup) = (server, nil)
        try server.open()
    }

    // MARK: Reports

    /// Reports to the service manager and to the log whether the member serves, until it does.
    private func report() {
        let obstacle = startup?.obstacle ?? server?.obstacle
        manager.report(obstacle: obstacle)
        guard !isLeaving else { return }
        guard obstacle == nil, let server else {
            loop.schedule(after: .milliseconds(ServiceReport.checkMilliseconds)) { [unowned self] in report() }
            return
        }
        hasServed = true
        // In etcd's words, because programs that start a member wait for these lines.
        log.info(
            "published local member to cluster through raft",
            ["id": .identifier(server.id.rawValue), "cluster": .identifier(server.clusterID)])
        log.info("enabled capabilities for version", ["cluster_version": .text(EtcdCompatibility.clusterVersion)])
        log.info("ready to serve client requests")
    }

    // MARK: Memory

    /// Call this after each measurement. Returns free memory to the kernel, and stops a member whose data does not fit.
    func keep(within memory: MemoryLedger) {
        if loop.now >= nextTrim, memory.wantsTrim || (memory.isHigh && loop.now >= nextTrim + .seconds(3)) {
            // Read the clock, because the turn may have begun long ago when memory is short.
            let trimmedAt = loop.readClock()
            ResidentMemory.trim()
            memory.trimmed(to: ResidentMemory.bytes)
            // Spend at most a twentieth of the time on trimming.
            let now = loop.readClock()
            nextTrim = now + .nanoseconds(Int64(20 * (now.nanoseconds - trimmedAt.nanoseconds)))
        }
        if !hasServed, memory.resident > memory.limit { stopForMemory(limit: memory.limit) }
    }

    /// Stops the member with an explanation. Otherwise the kernel would kill the process without a message, at every
    /// start.
    private func stopForMemory(limit: Int) {
        let source =
            settings.memoryLimit == .automatic ? "nine tenths of what the cgroup or machine has" : "--memory-limit"
        stop(
            .failed(
                code: 1,
                "the data in \(settings.dataDirectory) needs more than the memory limit of \(limit >> 20) MiB (\(source)); nothing was lost; give the member more memory, or raise --memory-limit"
            ))
    }

    // MARK: Stopping

    /// Ends the loop after this turn.
    func stop(_ exit: MemberExit) {
        if self.exit == nil { self.exit = exit }
        loop.stop()
    }

    /// Transfers leadership, completes waiting requests and stops. A second call stops the member at once.
    func leave(because signal: Signal) {
        guard !isLeaving else { return stop(.stopped) }
        isLeaving = true
        manager.reportStopping()
        log.info("stopping", ["signal": .text(signal.description)])
        if let server { server.leave() } else { stop(.stopped) }
    }
}
