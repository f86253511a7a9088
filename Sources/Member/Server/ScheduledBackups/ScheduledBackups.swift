internal import BackupArchive
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import LinuxSystem
internal import MVCC
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import Synchronization

/// Makes the backups of `--backup-directory`, and keeps the applied log entries beside them.
///
/// Other threads do all work on files, and nothing waits for them. If they fail or hang, entries are dropped and a later backup closes the gap.
final class ScheduledBackups {
    /// A chunk ends after a second, or at this size.
    private static let chunkBytes = 4 << 20
    /// The most bytes of entries that wait for the backup disk.
    private static let backlogBytesMax = 64 << 20
    /// A backup disk that hangs keeps a member from catching up for this long at most.
    private static let snapshotDelayMax = Duration.seconds(30)
    /// Without entries, a chunk is written after this many seconds.
    private static let idleSeconds = 10
    /// A linearizable read that took longer, as in a paused process, does not prove that the backup is current.
    private static let proofSecondsMax: Int64 = 3

    private enum Phase: Equatable {
        case scanning, idle, saving
        /// The folder has entries up to this index, and the member's log ends before it.
        case ahead(end: UInt64)
    }

    private unowned let member: MemberServer
    private let settings: BackupSettings
    private var folder: ArchiveFolder
    let shared: Shared
    private let backupThread: WorkerThread
    private let logThread: WorkerThread
    /// Nil without `--backup-command`.
    private let commandThread: WorkerThread?
    private var uploads = BackupUploads()
    private var phase = Phase.scanning
    private(set) var schedule: BackupSchedule
    private(set) var metrics = BackupMetrics()
    /// The backups in the folder when it was last listed, oldest first.
    private var stored: [ArchiveFolder.Backup] = []
    /// As of the last listing, from the first erasure on.
    private(set) var oldFiles = OldBackupFiles()
    private var isListing = false

    /// The entries that are collected, up to `chunk.lastIndex`; nil during a gap.
    private var chunk: LogChunk?
    private var chunkBytes = 0
    private lazy var backlog = Reservation(
        for: .backups, in: MemoryAccount(in: member.host.memory, of: "scheduled backups", isConnection: false))
    private var idleSeconds = 0
    /// The ID of the timeline that the folder has recorded.
    private var timeline: UInt64 = 0
    private var isConfirming = false
    private var isProving = false
    private var beginsFile = false
    private var hasNewDestination = false
    /// The age of the log file that has to be closed; nil if there is none.
    private var openSeconds: Int?
    /// Set while a backup is made.
    private var copy: SecondCopy?
    private var delaysSnapshotSince: Instant?

    init(_ settings: BackupSettings, storeID: UInt64, of member: MemberServer) throws(SystemError) {
        (self.member, self.settings) = (member, settings)
        var folder = ArchiveFolder(in: settings.directory, member: member.settings.name, storeID: storeID)
        (folder.recipients, folder.marksPending) = (settings.recipients, settings.command != nil)
        self.folder = folder
        shared = Shared(folder, closesFiles: settings.logSeconds != nil)
        schedule = BackupSchedule(interval: settings.intervalSeconds, started: Self.unixSeconds)
        backupThread = try WorkerThread(name: "backup", hasLowPriority: true, for: member.loop)
        logThread = try WorkerThread(name: "backup-log", for: member.loop)
        commandThread =
            settings.command == nil
            ? nil : try WorkerThread(name: "backup-command", hasLowPriority: true, for: member.loop)
        open(folder)
    }

    /// Continues in this folder, or in its latest successor.
    private func open(_ first: ArchiveFolder) {
        // The member may catch up while the folder is read.
        let ownEnd = member.host.node.raft.lastIndex.position
        submit(to: backupThread) { [shared, settings] in
            let folder = first.latest
            shared.appender.withLock { $0 = LogAppender(folder, closesFiles: settings.logSeconds != nil) }
            if folder.marksPending { folder.removeStrayMarkers() }
            let backups = (try? folder.backups()) ?? []
            let last = backups.last
            // A new key or command needs a new backup, even one that was used before: a log alone restores nothing.
            let isNew = (last == nil ? "" : folder.destination) != settings.destination
            if isNew, last != nil { folder.record(destination: "changing\n") }
            return (folder, backups, try? folder.end(), isNew, folder.timeline)
        } then: { [unowned self] opened, backups, end, isNew, recorded in
            (folder, stored, hasNewDestination, timeline) = (opened, backups, isNew, recorded)
            (phase, schedule.lastGood, schedule.hasGap) = (
                .idle, backups.last?.unixSeconds, end == nil || hasNewDestination
            )
            guard let end else { return }
            guard end > ownEnd else { return beginCollecting(after: end) }
            phase = .ahead(end: end)
            checkFolderIsNotAhead()
        }
    }

    /// Entries that only the folder has are usually at other members, unless all disks went back to an earlier copy.
    /// The cluster then reuses those indexes for other entries, which must not go into the same folder.
    private func checkFolderIsNotAhead() {
        guard case .ahead(let end) = phase else { return }
        phase = .scanning
        member.host.submit(.read) { [weak self] reply in
            guard let self, !shared.isStopping.load(ordering: .relaxed) else { return }
            guard case .readable = reply else { return phase = .ahead(end: end) }
            let node = member.host.node
            if node.appliedIndex.position >= end, node.state.history.timelines.id(at: end) ?? timeline == timeline {
                phase = .idle
                return beginCollecting(after: end)
            }
            member.log.error(
                "the backups have writes that the cluster has lost, as when all disks go back to an earlier copy; new backups go to another folder",
                ["folder": .text(folder.path), "new_folder": .text(folder.successor.path)])
            open(folder.successor)
        }
    }

    private var command: BackupCommand? { settings.command.map { BackupCommand(path: $0, settings: settings) } }

    static var unixSeconds: Int64 { Int64(Clocks.realtime() / 1_000_000_000) }

    /// Call this about once a second.
    func everySecond() {
        let node = member.host.node
        let members = node.raft.configuration.members.sorted()
        schedule.place = (members.firstIndex(of: member.id) ?? 0, max(members.count, 1))
        idleSeconds += 1
        checkFolderIsNotAhead()
        if node.state.isMigrating { schedule.lastPaused = Self.unixSeconds }
        if chunk?.entries.isEmpty == false { writeChunk() } else if idleSeconds >= Self.idleSeconds { confirmIdle() }
        openSeconds? += 1
        if let openSeconds, openSeconds >= settings.logSeconds ?? 0 { closeLog() }
        uploads.secondPassed()
        defer { if Self.unixSeconds.isMultiple(of: 5) { checkLastBackupExists() } }
        listAfterErasure()
        if let delay = command?.delay(of: uploads.runningSeconds) { metrics.commandFailure = delay }
        storePending()
        saveIfDue()
    }

    private var maySave: Bool {
        let node = member.host.node
        return phase == .idle && !node.state.isApplying && !node.isInstallingSnapshot
            && member.host.condition.unmet.isDisjoint(with: .read.subtracting(.voter))
    }

    /// Whether the member makes no backups because it is behind, or has no quorum.
    var isUnfit: Bool {
        // A healthy member waits briefly before each attempt too, so a failed attempt is the better reason.
        let isWaiting = isProving || (phase == .idle && !maySave)
        return metrics.isUnproved || (isWaiting && metrics.failure == nil)
    }

    /// Makes a linearizable read first: a member that is behind or cut off would put a new date on an old state.
    private func saveIfDue() {
        guard !isProving, maySave, schedule.isDue(at: Self.unixSeconds) else { return }
        isProving = true
        member.host.submit(.read) { [weak self, began = Self.unixSeconds] reply in
            guard let self, !shared.isStopping.load(ordering: .relaxed) else { return }
            isProving = false
            guard case .readable = reply, Self.unixSeconds - began <= Self.proofSecondsMax else {
                return metrics.isUnproved = true
            }
            metrics.isUnproved = false
            if maySave { save(member.host.node.state) }
        }
    }

    /// Call this at the end of each turn: applied entries stay in memory only for a short time.
    func collect() {
        if copy != nil, member.host.memory.isCritical { copy?.giveUp() }
        guard !member.host.node.state.isMigrating else { return pause() }
        let applied = member.host.node.appliedIndex
        guard let collected = chunk?.lastIndex, applied.position > collected else { return }
        guard let entries = member.host.node.raft.appliedEntries(after: LogIndex(collected), through: applied) else {
            writeChunk()
            return noteGap("this member no longer has the entries after \(collected)")
        }
        chunk?.entries += entries
        chunk?.lastIndex = applied.position
        chunk?.hash = member.host.node.state.hash
        chunk?.revision = member.host.node.state.appliedRevision.number
        chunkBytes += entries.reduce(0) { $0 + $1.payload.count + 64 }
        if chunkBytes >= Self.chunkBytes { writeChunk() }
    }

    /// Call this for each chunk of a snapshot that arrives. Returns false if it must be dropped; the leader sends it again.
    ///
    /// The last chunk makes the member build a second state. The copy of a backup would be a third one, so it must be gone before.
    func admitsSnapshotChunk(isLast: Bool) -> Bool {
        guard let copy, copy.mayExist, !member.host.memory.hasRoomForThreeStores else { return true }
        copy.giveUp()
        let since = delaysSnapshotSince ?? member.loop.now
        if isLast { delaysSnapshotSince = since }
        return !isLast || since + Self.snapshotDelayMax <= member.loop.now
    }

    /// Writes the last entries. A disk that hangs delays the end of the process by at most three seconds.
    func stop() {
        writeChunk()
        if member.host.node.raft.configuration.members == [member.id] { writeChunk(idleAt: Clocks.realtime()) }
        closeLog()
        shared.isStopping.store(true, ordering: .relaxed)
        for _ in 0..<300 where shared.runningJobs.load(ordering: .acquiring) > 0 { Clocks.sleep(.milliseconds(10)) }
        guard shared.runningJobs.load(ordering: .acquiring) == 0 else {
            // Leak this object, because the unfinished jobs hold unowned references to it.
            _ = Unmanaged.passRetained(self)
            backupThread.abandon()
            logThread.abandon()
            commandThread?.abandon()
            return
        }
        backupThread.stop()
        logThread.stop()
        commandThread?.stop()
    }

    // MARK: The log

    /// Calls `completion` when the folder has the entries that are applied now, or they are in a gap.
    func flushLog(then completion: @escaping () -> Void) {
        func flush() {
            collect()
            writeChunk()
            closeLog()
            submit(to: logThread, {}, then: { completion() })
        }
        // Just after a start, the end of the folder's log is not known yet.
        if chunk == nil, phase == .scanning { submit(to: backupThread, {}, then: { flush() }) } else { flush() }
    }

    private func beginCollecting(after index: UInt64) {
        (chunk, chunkBytes) = (LogChunk(), 0)
        chunk?.lastIndex = index
    }

    /// Confirms by a linearizable read that nothing was committed, in case this member is cut off, paused or behind.
    private func confirmIdle() {
        guard !isConfirming, chunk != nil else { return }
        isConfirming = true
        member.host.submit(.read) { [weak self, time = Clocks.realtime()] reply in
            self?.isConfirming = false
            guard case .readable = reply else { return }
            self?.collect()
            self?.writeChunk(idleAt: time)
        }
    }

    /// - Parameter idleAt: a time before which every write is collected. Without it, only a chunk with entries is written.
    private func writeChunk(idleAt: UInt64? = nil) {
        guard var full = chunk, !shared.isStopping.load(ordering: .relaxed) else { return }
        let node = member.host.node
        var time = Clocks.realtime()
        if full.entries.isEmpty {
            guard let idleAt, node.state.appliedIndex == full.lastIndex else { return }
            time = idleAt
            (full.hash, full.revision) = (node.state.hash, node.state.appliedRevision.number)
        }
        (full.unixNanoseconds, full.clusterTime) = (time, node.clusterTime(at: member.loop.readClock()))
        let bytes = chunkBytes + 4_096
        // This account cannot be closed, so it must never be the one that overdraws the room.
        let backlogMax = min(Self.backlogBytesMax, member.host.memory.parts.clients / 2)
        guard backlog.bytes < backlogMax, bytes < LogChunk.bodyBytesMax else {
            return noteGap("the backup directory is too slow")
        }
        let beginsFile = self.beginsFile
        if !full.entries.isEmpty { self.beginsFile = false }
        beginCollecting(after: full.lastIndex)
        // Only a later chunk shows that these entries are the last ones up to now.
        (backlog.bytes, idleSeconds) = (backlog.bytes + bytes, full.entries.isEmpty ? 0 : Self.idleSeconds)
        if settings.logSeconds != nil, openSeconds == nil { openSeconds = 0 }
        recordTimeline(at: full.lastIndex)
        submit(to: logThread) { [shared, full, space = space(for: node.state)] in
            Result { () throws(ArchiveError) in
                try shared.appender.withLock { appender throws(ArchiveError) in
                    try appender.append(full, beginsFile: beginsFile, space)
                }
            }
        } then: { [unowned self] result in
            backlog.bytes -= bytes
            if case .failure(let error) = result { noteGap(error.message) }
        }
    }

    private func recordTimeline(at index: UInt64) {
        guard let id = member.host.node.state.history.timelines.id(at: index), id != timeline else { return }
        timeline = id
        submit(to: logThread) { [folder] in
            (try? folder.record(timeline: id)) != nil
        } then: { [unowned self] isRecorded in
            if !isRecorded { timeline = 0 }
        }
    }

    private func closeLog() {
        guard openSeconds.take() != nil else { return }
        submit(to: logThread) { [shared] in
            Result { () throws(ArchiveError) in
                try shared.appender.withLock { appender throws(ArchiveError) in try appender.close() }
            }
        } then: { [unowned self] result in
            if case .failure(let error) = result { noteGap(error.message) }
            uploads.logClosed()
            storePending()
        }
    }

    /// A mirror and the target of a migration make no backups, and nothing would ever delete their log.
    private func pause() { (chunk, schedule.hasGap, schedule.lastAttempt) = (nil, true, nil) }

    private func noteGap(_ reason: String) {
        guard chunk != nil else { return }
        (chunk, schedule.hasGap) = (nil, true)
        metrics.logGaps += 1
        member.log.warn(
            "the log beside the backups has a gap: moments before the next backup cannot be restored from this member",
            ["reason": .text(reason)])
    }

    // MARK: Backups

    /// The newest backup from before this entry, and when it will be deleted; nil if there is none.
    func lastBackup(before index: UInt64) -> (path: String, expiry: Int64)? {
        stored.last { $0.index < index }.map {
            ("\(folder.path)/\($0.name)", schedule.expiry(ofBackupAt: $0.unixSeconds, keeping: settings.keep))
        }
    }

    private func listAfterErasure() {
        guard member.host.node.state.lastErasure != nil, !isListing, Self.unixSeconds.isMultiple(of: 5) else { return }
        isListing = true
        submit(to: backupThread) { [folder] in
            (try? folder.backups(), OldBackupFiles(of: folder))
        } then: { [unowned self] (backups: [ArchiveFolder.Backup]?, files: OldBackupFiles) in
            (isListing, stored, oldFiles) = (false, backups ?? stored, files)
        }
    }

    /// A replaced disk or a clean-up job can leave a log that restores nothing. `--backup-command` may move files away.
    private func checkLastBackupExists() {
        guard phase == .idle, !isProving, !schedule.hasGap, settings.command == nil, let time = schedule.lastGood else {
            return
        }
        phase = .scanning
        submit(to: backupThread) { [folder] in
            let backups = (try? folder.backups()) ?? []
            return (backups, backups.filter { $0.unixSeconds >= time }.map(\.index).max().map(folder.lacksClosedLog))
        } then: { [unowned self] (backups: [ArchiveFolder.Backup], lacksLog: Bool?) in
            (phase, stored) = (.idle, backups)
            if lacksLog == true { noteGap("a file of the log is no longer in \(folder.path)") }
            guard lacksLog == nil else { return }
            metrics.isBackupMissing = true
            noteGap("the last backup is no longer in \(folder.path)")
        }
    }

    private func save(_ state: CoordinationState) {
        let now = Self.unixSeconds
        collect()
        writeChunk()
        closeLog()
        if chunk == nil { beginCollecting(after: state.appliedIndex) }
        recordTimeline(at: state.appliedIndex)
        let (hadGap, gaps) = (schedule.hasGap, metrics.logGaps)
        (phase, beginsFile, schedule.lastAttempt) = (.saving, true, now)
        let copy = SecondCopy()
        (self.copy, delaysSnapshotSince) = (copy, nil)
        // After a crash the log continues at the newest backup, so the log before that backup must be durable first.
        submit(to: logThread) {
        } then: { [unowned self] in
            guard !shared.isStopping.load(ordering: .relaxed) else { return }
            write(state, takenAt: now, copy: copy, hadGap: hadGap, gaps: gaps)
        }
    }

    /// - Parameters:
    ///   - hadGap: whether the log had a gap when the state was taken.
    ///   - gaps: the number of gaps until then.
    private func write(_ state: CoordinationState, takenAt now: Int64, copy: SecondCopy, hadGap: Bool, gaps: UInt64) {
        let began = Clocks.monotonic()
        // Rounded up, so that a restore to a moment never begins with a backup that has later writes.
        let backup = ArchiveFolder.Backup(unixSeconds: now + 1, index: state.appliedIndex, isEncrypted: folder.encrypts)
        submit(to: backupThread) { [shared, folder, clusterID = member.clusterID, space = space(for: state)] in
            var deletedLogs = 0
            let result = Result { () throws(ArchiveError) in
                try folder.save(state, clusterID: clusterID, as: backup, space, copy: copy) {
                    shared.isStopping.load(ordering: .relaxed)
                } deletedLog: {
                    deletedLogs += 1
                }
            }
            return (result, deletedLogs)
        } then: { [unowned self] (result: Result<Void, ArchiveError>, deletedLogs: Int) in
            self.copy = nil
            if deletedLogs > 0 {
                member.log.warn(
                    "the backup disk is full: deleted the oldest log files, so moments between those backups cannot be restored",
                    ["files": .count(deletedLogs)])
            }
            guard case .failure(let error) = result else {
                (schedule.lastGood, schedule.hasGap) = (now, metrics.logGaps > gaps)
                return saved(backup, after: Clocks.monotonic() - began)
            }
            // Entries without a backup before them are of no use.
            if hadGap { chunk = nil }
            metrics.failure = error.message
            metrics.failures += 1
            member.log.error("backup failed", ["error": .text(error.message)])
            // Prune after a failure too, so that a lower --backup-keep makes room on a full disk.
            if schedule.lastGood == nil { phase = .idle } else { prune() }
        }
    }

    private func saved(_ backup: ArchiveFolder.Backup, after nanoseconds: UInt64) {
        (metrics.failure, metrics.isBackupMissing) = (nil, false)
        stored.append(backup)
        member.log.info(
            "backup verified",
            ["file": .text("\(folder.path)/\(backup.name)"), "ms": .unsigned(nanoseconds / 1_000_000)])
        uploads.backupSaved()
        storePending()
        prune(recording: hasNewDestination ? settings.destination : nil)
        hasNewDestination = false
    }

    private func prune(recording destination: String? = nil) {
        let space = space(for: member.host.node.state)
        submit(to: backupThread) { [shared, folder, keep = settings.keep, period = schedule.period] in
            if let destination { folder.record(destination: destination) }
            let pruned = Result { () throws(ArchiveError) in try folder.prune(keeping: keep) { period($0 - 1) } }
            let encrypted = Result { () throws(ArchiveError) in
                try folder.encryptPlainFiles(space) { shared.isStopping.load(ordering: .relaxed) }
            }
            return (pruned, encrypted, try? folder.backups())
        } then: {
            [unowned self]
            (pruned: Result<Int, ArchiveError>, encrypted: Result<Void, ArchiveError>, backups: [ArchiveFolder.Backup]?)
            in
            (phase, stored) = (.idle, backups ?? stored)
            if case .failure(let error) = encrypted {
                member.log.error("cannot encrypt old backups; they stay plain", ["error": .text(error.message)])
            }
            if case .success(let count) = pruned, count > 0 {
                member.log.warn("deleted old files that --backup-command has not stored", ["files": .count(count)])
            } else if case .failure(let error) = pruned {
                member.log.warn("cannot delete old backups", ["error": .text(error.message)])
            }
        }
    }

    private func storePending() {
        guard let commandThread, let command, !shared.isStopping.load(ordering: .relaxed),
            uploads.begin()
        else { return }
        submit(to: commandThread) { [shared, folder] in
            command.storePending(in: folder) { shared.isStopping.load(ordering: .relaxed) }
        } then: { [unowned self] outcome in
            uploads.ended(outcome)
            metrics.commandFailure =
                outcome.failure ?? outcome.delay ?? (outcome.hasStored ? nil : metrics.commandFailure)
            guard let failure = outcome.failure else { return }
            member.log.error("--backup-command failed", ["error": .text(failure)])
        }
    }

    private func space(for state: CoordinationState) -> SpaceGuard {
        SpaceGuard(dataDirectory: member.process.folder, storeBytes: member.host.quota.bytes(of: state.view))
    }
}
