internal import Coordination
internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import Storage

/// A member until it has read its log: it finds its identity, recovers its replica, and hands both to a ``MemberServer``. No port for clients is open yet.
final class MemberStartup {
    unowned let process: MemberProcess
    private let beginning: Beginning
    /// Nil until the member begins to read its log.
    private var origin: MemberIdentity?
    /// Set while a member listens for former peers.
    var listener: FormerPeerListener?
    /// Set while a joining member asks the cluster for its identity.
    var search: JoinProbe?
    private(set) var setup: ServiceSetup
    private let disk: DiskThreads
    private let freeBytes: Int
    private var recovery: ReplicaRecovery?
    /// Disk completions of this turn.
    private var completions: [DiskCompletion] = []
    /// Whether the member has already logged that the disk is too full to start.
    private var waitsForSpace = false
    /// A tick has passed, which the replica gets as soon as it exists.
    private var isTickDue = false

    init(of process: MemberProcess, beginning: Beginning, disk: DiskThreads, freeBytes: Int, setup: ServiceSetup) {
        (self.process, self.beginning) = (process, beginning)
        (self.disk, self.freeBytes, self.setup) = (disk, freeBytes, setup)
    }

    var settings: ServerSettings { process.settings }
    var log: Logger { process.log }

    /// What the member waits for.
    var obstacle: String {
        if waitsForSpace { return "waiting for free disk space" }
        if listener != nil { return "listening for former peers" }
        return search == nil ? "reading the log" : "requesting this member's ID from the other members"
    }

    func begin() {
        switch beginning {
        case .known(let origin): startRecovery(as: origin)
        case .joining: join()
        // Run this within the loop, because the loop can only be stopped while it runs.
        case .foundingAlone(let origin):
            process.loop.schedule(after: .zero) { [unowned self] in foundAlone(as: origin) }
        }
    }

    func enqueue(_ completed: [DiskCompletion]) { completions += completed }

    func tick() {
        isTickDue = true
        measureMemory()
    }

    private func measureMemory() {
        setup.measureMemory(resident: ResidentMemory.bytes)
        process.keep(within: setup.memory)
    }

    func startRecovery(as origin: MemberIdentity) {
        self.origin = origin
        let identity = Identity(clusterID: origin.clusterID, memberID: origin.member, storeID: SystemRandom.seed())
        var storage = MemberOptions.storage(settings, in: process.folder, freeBytes: freeBytes)
        process.limitChanges.storage(&storage)
        var recovery = ReplicaRecovery(
            member: origin.member, options: process.options.replica,
            storage: DurableLog(options: storage, identity: identity),
            start: origin.start,
            description: MemberDescription(
                name: settings.name,
                clientURLs: settings.advertiseClientURLs.map(\.description)
                    + settings.advertiseClientFiles.map(\.description),
                version: ServerSettings.version),
            seed: SystemRandom.seed())
        let progress = recovery.begin(now: process.loop.now)
        self.recovery = recovery
        go(on: progress)
    }

    func endTurn() {
        guard !completions.isEmpty else { return }
        let completed = completions
        completions = []
        measureMemory()
        guard let progress = recovery?.completed(completed, now: process.loop.now) else { return }
        go(on: progress)
    }

    /// Retries the start of a member whose disk was too full.
    func retry() {
        guard let progress = recovery?.retry(now: process.loop.now) else { return }
        go(on: progress)
    }

    private func go(on progress: ReplicaRecovery.Progress) {
        guard let origin else { return }
        switch progress {
        case .working(let operations):
            disk.submit(operations)
            if !waitsForSpace, recovery?.isOutOfSpace == true {
                waitsForSpace = true
                log.error(
                    "disk full: this member starts when there is free space",
                    ["directory": .text(settings.dataDirectory)])
            }
        case .failed(let failure): process.stop(MemberExit(failure, member: origin.member, directory: process.folder))
        case .ready(let node, let recovered, let operations):
            recovery = nil
            disk.submit(operations)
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
                log.warn(
                    recovered.hardState.promisedEnd == nil
                        ? "ignored a damaged snapshot: no data is lost"
                        : "ignored a damaged snapshot: its data must be recovered",
                    ["file": .text(name.rawValue)])
            }
            warnOfLoss(recovered)
            if recovered.hardState.promisedEnd != nil, origin.configuration.members == [origin.member],
                node.raft.configuration.members.count <= 1
            {
                log.error(
                    "this member has no peer to recover from: keep its directory, and restore a backup"
                )
            }
            do throws(StartError) {
                try checkFlags(against: node, as: origin)
                let host = ServiceHost(
                    setup, node: node, entries: recovered.entries, clusterID: origin.clusterID,
                    isInitialMember: origin.start != .existingCluster)
                if isTickDue { host.enqueueTick() }
                try process.serve(with: MemberServer(of: process, origin: origin, host: host, disk: disk))
            } catch {
                process.stop(.failed(code: error.code, error.message))
            }
        }
    }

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
}
