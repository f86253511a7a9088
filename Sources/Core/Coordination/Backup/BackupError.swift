/// Why a file was rejected as a backup.
public enum BackupError: Error, Hashable, Sendable {
    /// The file does not begin like a backup.
    case notABackup
    /// A later release wrote the file.
    case newerFormat(UInt32)
    case damagedHeader
    /// The file ends within its header, or before the end that its header gives.
    case cutShort
    /// There are bytes after the end.
    case tooLong
    /// The contents do not match the SHA-256 hash at the end.
    case hashMismatch
    case state(StateSnapshotError)
    /// The state needs a feature level that this release does not support.
    case newerFeatureLevel(UInt32)
    /// The header does not match the state, or the padding before the hash is not zero.
    case contradiction

    /// A description for the operator.
    public var message: String {
        switch self {
        case .notABackup: "it is neither a backup of Holdfast nor a snapshot of etcd"
        case .newerFormat(let format): "it has format \(format), which a newer release wrote; use that release"
        case .damagedHeader: "its header is damaged"
        case .cutShort: "it is incomplete: the end is missing"
        case .tooLong: "it has extra bytes after its end"
        case .hashMismatch: "it is damaged: its SHA-256 does not match"
        case .state(.unknownFormat(let format)):
            "its state has format \(format), which this release does not read"
        case .state(.unknownSection(let tag)):
            "its state has a part (\(tag)) that a newer release wrote; use that release"
        case .state(.malformed): "its state is malformed"
        case .newerFeatureLevel(let level):
            "its state has feature level \(level), which needs a newer release; use that release"
        case .contradiction: "its header does not match its state"
        }
    }
}
