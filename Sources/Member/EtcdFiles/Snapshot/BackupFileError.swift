internal import Bytes
public import Coordination

/// Why a file was rejected as a backup of Holdfast or a snapshot of etcd.
public enum BackupFileError: Error, Hashable, Sendable {
    /// An error that both formats have, or one in Holdfast's own part of a snapshot.
    case backup(BackupError)
    case empty
    /// The file was packed with this program.
    case compressed(String)
    /// A database without the SHA-256 that `snapshot save` appends.
    case noHash
    case unknownDatabaseFormat(UInt32)
    case damagedPage(UInt64)
    /// A bbolt file of another program.
    case notOfEtcd
    /// The version of the etcd that wrote it.
    case newerEtcd(String)
    case malformedRecord(bucket: String)
    /// A key of etcd that begins like the keys of the registries.
    case reservedKey(revision: Int64)
    case valueTooLarge(revision: Int64)
    case auth(AuthError)

    /// A description for the operator, to follow the file's name.
    public var message: String {
        switch self {
        case .backup(let error): error.message
        case .empty: "it is empty"
        case .compressed(let program): "it is compressed with \(program); unpack it first"
        case .noHash:
            "it has no SHA-256 at its end: it is incomplete, or a copy of etcd's member/snap/db, which may lack the latest writes. "
                + "Use the member's whole data directory, or accept the copy with --skip-hash-check"
        case .unknownDatabaseFormat(let format):
            "its database has format \(format), and this release reads format \(BoltFormat.version)"
        case .damagedPage(let page): "it is damaged: page \(page) of its database is not valid"
        case .notOfEtcd: "it is a bbolt database, but not one of etcd 3: the bucket key or meta is missing"
        case .newerEtcd(let version):
            "etcd \(version.printable) wrote it, and this release reads snapshots up to etcd 3.\(EtcdBuckets.minorVersionMax)"
        case .malformedRecord(let bucket): "it is damaged: the bucket \(bucket) has a record that is not valid"
        case .reservedKey(let revision):
            "revision \(revision) changes a key that begins with \\x00holdfast/, which Holdfast reserves. "
                + "Delete such keys in etcd, compact it, and save another snapshot"
        case .valueTooLarge(let revision):
            "revision \(revision) has a key and value of more than 64 MiB. Delete it in etcd, compact it, and save another snapshot"
        case .auth(let error):
            "its users and roles cannot be used (\(error)); see the manual's page on limits"
        }
    }
}
