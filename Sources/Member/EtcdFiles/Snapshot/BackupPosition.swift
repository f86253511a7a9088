internal import Coordination
public import MVCC

/// Which data a backup belongs to, and how recent it is. Only a few pages of the file are read, so the file may still
/// be damaged.
public struct BackupPosition: Hashable, Sendable {
    public private(set) var revision = Revision.initial
    /// Nil for a snapshot of etcd, and for the backups of the first releases.
    private var history: ClusterHistory?

    private static let bytesPerRead = 64 << 10

    /// Nil if the file is not a backup, or these pages are damaged.
    public init?(_ file: FileContents) {
        var own = BackupReader()
        if BackupReader.recognizes(file.read(16, 0)) {
            for offset in stride(from: 0, to: file.size, by: Self.bytesPerRead) where own.needsMore {
                own.add(file.read(Self.bytesPerRead, offset))
            }
            guard let header = own.header else { return nil }
            revision = header.revision
        } else {
            guard let found = try? Self.revision(ofDatabase: file, &own) else { return nil }
            revision = found
        }
        history = own.history.flatMap { $0.origin == 0 ? nil : $0 }
    }

    /// Whether this backup may be of the same data as an earlier one. If the earlier one has no history, that is
    /// possible only for data that did not begin in a known history.
    public func mayFollow(_ earlier: BackupPosition) -> Bool {
        guard let other = earlier.history else { return history?.dataID ?? 0 == 0 }
        // A takeover keeps the ID of the second site, and takes the origin of the first.
        return history?.origin == other.origin || (history?.id == other.id && other.id != 0)
    }

    /// Whether a restore, a takeover or a set-back has lost writes that an earlier backup of the same data has.
    public func lacksWrites(of earlier: BackupPosition) -> Bool {
        guard let cursor = earlier.history?.cursor(at: earlier.revision) else { return false }
        return history?.hasWrites(through: cursor, at: revision) != true
    }

    /// - Parameter own: gets the beginning of Holdfast's own bucket.
    private static func revision(ofDatabase file: FileContents, _ own: inout BackupReader) throws(BackupFileError)
        -> Revision
    {
        var (database, revision) = (try BoltReader(file), Revision.initial)
        for bucket in try database.buckets() {
            switch EtcdBuckets.Name(rawValue: String(decoding: bucket.name, as: UTF8.self)) {
            case .key?:
                try database.forEach(in: bucket, onlyOfLastLeaf: true) { key, _, _ in
                    revision = max(revision, RevisionKey(key)?.revision ?? revision)
                }
            case .meta?:
                // etcd's compaction may have deleted the record of the last revision.
                try database.forEach(in: bucket) { key, value, _ in
                    guard key.elementsEqual(EtcdBuckets.scheduledCompaction) else { return }
                    revision = max(revision, RevisionKey(value)?.revision ?? revision)
                }
            case .holdfast?:
                // Only an error ends a walk early.
                try? database.forEach(in: bucket) { (_, value, _) throws(BackupFileError) in
                    guard own.needsMore else { throw .backup(.tooLong) }
                    own.add(Array(value))
                }
            default: break
            }
        }
        return revision
    }
}

extension BackupReader {
    fileprivate var needsMore: Bool { history == nil && !hasFailed }
}
