internal import Coordination
internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import Services
internal import Storage

/// Makes the replica rewrite its files: on request, and automatically within a day of a compaction.
///
///     idle ──► preparing: a linearizable read, then the backup log ──► rewriting ──► recording ──► idle
final class FileRewriter: MemberPart {
    /// Gets nil when the files are rewritten, or else the reason why they are not.
    typealias Completion = (String?) -> Void

    private enum Phase: Equatable {
        case idle
        case preparing(attempt: UInt64, since: Instant)
        case rewriting(CompactionMark)
        case recording
    }

    /// A backup disk that hangs ends an attempt after this time.
    private static let preparationTimeLimit = Duration.seconds(30)
    /// A request fails after this time without a quorum. A Raft election takes less time.
    private static let secondsWithoutQuorumMax = 10
    private static let retryDelay = Duration.seconds(600)
    /// After a start, each member waits this long for each member before it. Members that start together may all have
    /// missed their turns.
    private static let startDelaySeconds = 10
    private static let daySeconds: Int64 = 86_400

    unowned let member: MemberServer
    private(set) var record: RewriteRecord
    private var stored: RewriteRecord
    private var thread: WorkerThread?
    private var phase = Phase.idle
    private var attempts: UInt64 = 0
    /// The requests that the current rewrite serves, and those that came after it had begun.
    private var served: [Completion] = []
    private var waiting: [Completion] = []
    private var secondsWithoutQuorum = 0
    private var secondsRunning = 0
    private var lastFailure: (reason: String, at: Instant)?

    init(_ member: MemberServer) {
        self.member = member
        record = RewriteRecord(storeID: member.host.node.storeID, in: member.process.folder)
        stored = record
    }

    func stop() { thread?.stop() }

    /// The rewrite covers every write that was acknowledged before this call.
    func request(_ completion: @escaping Completion) {
        waiting.append(completion)
        if phase == .idle { prepare() }
    }

    /// Nil unless compacted data has stayed in the files for more than a day, and an attempt has failed.
    var problem: String? {
        guard let lastFailure, let since = record.waitingSince, ScheduledBackups.unixSeconds - since > Self.daySeconds
        else { return nil }
        return "its files have had compacted data for more than a day. It cannot rewrite them: \(lastFailure.reason)."
    }

    func everySecond() {
        let (node, now) = (host.node, ScheduledBackups.unixSeconds)
        let erasedAt = node.state.lastErasure.map { Int64($0.unixNanoseconds / 1_000_000_000) }
        record.note(CompactionMark(node.state), erasedAt: erasedAt == 0 ? nil : erasedAt, now: now)
        if record != stored, thread?.outstanding ?? 0 == 0 { storeRecord {} }
        secondsRunning += 1
        secondsWithoutQuorum =
            node.raft.leader == nil || node.isWriteOutage || node.isOutOfSpace ? secondsWithoutQuorum + 1 : 0
        switch phase {
        case .idle:
            if isDue(at: now) { prepare() }
        case .preparing(_, let since):
            guard loop.now >= since + Self.preparationTimeLimit else { return }
            end("the backup log does not have its entries yet. Check --backup-directory")
        case .rewriting:
            guard secondsWithoutQuorum >= Self.secondsWithoutQuorumMax else { return }
            // Fail the requests. The replica continues the rewrite when it has a leader again.
            let requests = served + waiting
            (served, waiting) = ([], [])
            for completion in requests { completion(Self.noQuorum) }
        case .recording: break
        }
    }

    private static let noQuorum =
        "this member does not reach a quorum, is behind, or has a full disk. Run `holdfast check`"

    /// Whether an automatic rewrite is due. After a CORRUPT alarm none is, because the old files may be the only
    /// correct ones.
    private func isDue(at now: Int64) -> Bool {
        let members = host.node.raft.configuration.members.sorted()
        guard let position = members.firstIndex(of: id), secondsRunning > position * Self.startDelaySeconds,
            let due = record.dueTime(position: position, of: members.count), now >= due
        else { return false }
        return lastFailure.map { loop.now >= $0.at + Self.retryDelay } ?? true && member.obstacle == nil
            && !host.node.state.alarms.raised.contains { $0.alarm.kind == .corrupt }
    }

    private func prepare() {
        attempts += 1
        let preparing = Phase.preparing(attempt: attempts, since: loop.now)
        (phase, served, waiting) = (preparing, waiting, [])
        // Catch up first, because a member that is behind would write the erased data again.
        host.submit(.read) { [weak self] reply in
            guard let self, phase == preparing else { return }
            guard case .readable = reply else { return end(Self.noQuorum) }
            let mark = CompactionMark(host.node.state)
            let begin = { [weak self] in
                guard let self, phase == preparing else { return }
                phase = .rewriting(mark)
                log.info("rewriting the snapshots and the log, to remove compacted data")
                host.enqueue(notice: .rewriteFiles)
                loop.requestTurn()
            }
            // Flush the backup log first: after a restart it could no longer get the entries that a snapshot covers.
            if let backups = member.backups { backups.flushLog(then: begin) } else { begin() }
        }
    }

    func rewritten(through index: LogIndex) {
        guard case .rewriting(let mark) = phase else { return }
        log.info("rewrote the snapshots and the log", ["index": .unsigned(index.position)])
        (phase, record) = (.recording, RewriteRecord(storeID: record.storeID, covered: mark))
        storeRecord { [unowned self] in end(nil) }
    }

    func failed() { end("the disk has no room for another snapshot and log segment. Free disk space") }

    private func end(_ failure: String?) {
        let requests = served
        (phase, served, lastFailure) = (.idle, [], failure.map { ($0, loop.now) })
        if let failure {
            log.warn("cannot rewrite the files: they may still have compacted data", ["reason": .text(failure)])
        }
        for completion in requests { completion(failure) }
        if phase == .idle, !waiting.isEmpty { prepare() }
    }

    /// Stores the record. After an error, the periodic check tries again within a second.
    private func storeRecord(then completion: @escaping () -> Void) {
        if thread == nil { thread = try? WorkerThread(name: "rewrite", for: loop) }
        guard let thread else { return completion() }
        thread.submit { [record, folder = member.process.folder] in
            (try? record.store(in: folder)).map { record }
        } then: { [unowned self] written in
            stored = written ?? stored
            completion()
        }
    }
}
