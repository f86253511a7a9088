public import Age
internal import Coordination
internal import MVCC
internal import Raft
internal import Replica

/// A backup, and how far the log continues it towards the next one.
public struct RestorableRange: Hashable, Sendable {
    public let folder: ArchiveFolder
    public let backup: ArchiveFolder.Backup
    /// Nil if the header of the backup is damaged.
    public private(set) var clusterID: UInt64?
    public private(set) var revision: Int64?
    /// The end of the log, or the first chunk that reaches the next backup.
    public private(set) var lastRevision: Int64?
    public private(set) var lastUnixMilliseconds: Int64
    /// Whether the log has no gap up to the next backup of the folder.
    public private(set) var reachesNext = false
    /// Set if the backup, or the rest of its log, needs a key that was not given, or cannot be read.
    public private(set) var keyError: ArchiveError?
    /// Whether the backup is shorter than its header says. Only a restore finds other damage behind the header.
    public private(set) var isTruncated = false

    /// Whether the log ends with a chunk that confirms that nothing else was committed.
    private var endsIdle = false

    /// The last moment that can be restored. A moment needs a later entry, or a confirmation that there is none. The
    /// leader's clock dates the entries, so this keeps a margin before the last one.
    public var listedEndUnixMilliseconds: Int64 { lastUnixMilliseconds - (endsIdle ? 1 : Self.clockMarginMilliseconds) }

    private static let clockMarginMilliseconds = Int64(2 * ReplicaNode.timeOfDayToleranceNanoseconds / 1_000_000)

    public var path: String { "\(folder.path)/\(backup.name)" }

    func open() throws -> AgeReader { try folder.open(backup.name) }

    /// All backups in a backup directory or in the folder of one member, oldest first.
    public static func all(at path: String, identities: [AgeIdentity] = []) throws(ArchiveError) -> [RestorableRange] {
        var ranges: [RestorableRange] = []
        for folder in try ArchiveFolder.all(at: path, identities: identities) {
            let backups = try folder.backups()
            var logs = try folder.logs()[...]
            for (position, backup) in backups.enumerated() {
                logs = logs.drop { ($0.closed?.last ?? .max) < backup.index }
                let next = backups.dropFirst(position + 1).first
                ranges.append(RestorableRange(backup, in: folder, logs, before: next))
            }
        }
        guard !ranges.isEmpty else {
            throw ArchiveError("\(path) has no scheduled backups: name the --backup-directory of a member")
        }
        if ranges.allSatisfy({ $0.revision == nil }), let error = ranges.compactMap(\.keyError).last { throw error }
        return ranges.sorted { ($0.backup.unixSeconds, $0.path) < ($1.backup.unixSeconds, $1.path) }
    }

    private init(
        _ backup: ArchiveFolder.Backup, in folder: ArchiveFolder, _ logs: ArraySlice<ArchiveFolder.LogFile>,
        before next: ArchiveFolder.Backup?
    ) {
        (self.folder, self.backup, lastUnixMilliseconds) = (folder, backup, backup.unixSeconds * 1_000)
        var reader = BackupReader()
        do {
            let file = try open()
            reader.add(try file.read(512, at: 0))
            isTruncated = file.size < reader.header?.fileBytes ?? 0
        } catch let error as AgeError {
            if !error.isDamage { keyError = ArchiveError(error) }
        } catch {
            keyError = ArchiveError(error)
        }
        (clusterID, revision) = (reader.header?.clusterID, reader.header?.revision.number)
        var (lastRevision, lastTime, reachesNext, endsIdle) = (revision, lastUnixMilliseconds, false, true)
        do throws(ArchiveError) {
            try folder.chunks(after: backup.index, among: logs) { chunk in
                let time = chunk.entries.last.map(chunk.unixNanoseconds(of:)) ?? chunk.unixNanoseconds
                (lastRevision, lastTime) = (chunk.revision, max(lastTime, Int64(time / 1_000_000)))
                endsIdle = chunk.entries.isEmpty
                reachesNext = next.map { chunk.lastIndex >= $0.index && lastTime >= $0.unixSeconds * 1_000 } ?? false
                return !reachesNext
            }
        } catch {
            keyError = keyError ?? error
        }
        (self.lastRevision, lastUnixMilliseconds, self.reachesNext) = (lastRevision, lastTime, reachesNext)
        self.endsIdle = endsIdle
    }

    func begins(before target: RecoveryPoint.Target) -> Bool {
        switch target {
        case .revision(let wanted): revision.map { $0 <= wanted } ?? false
        case .time(let wanted): backup.unixSeconds * 1_000 <= wanted
        case .latest: true
        }
    }

    /// Whether the log has no gap up to the target, also past later backups.
    func reaches(_ target: RecoveryPoint.Target, among all: [RestorableRange]) -> Bool {
        let later = all.filter { $0.folder == folder }.drop { $0 != self }
        guard let last = later.first(where: { !$0.reachesNext }) else { return false }
        return switch target {
        case .revision(let wanted): last.lastRevision.map { $0 >= wanted } ?? false
        case .time(let wanted): last.lastUnixMilliseconds > wanted
        case .latest: last == later.last
        }
    }
}
