public import Coordination
public import MVCC

/// The running etcd that a ``Migrator`` reads. Reads are linearizable, and every call is safe to retry.
public protocol MigrationSource: Sendable {
    func position() async throws -> (cluster: UInt64, revision: Revision)

    /// Downloads a snapshot. It may be from a member that lags.
    func snapshot() async throws -> SourceSnapshot

    /// Whether reads at this revision are rejected.
    func isCompacted(_ revision: Revision) async throws -> Bool

    /// Watches all keys while `body` runs.
    func watch<Result>(after revision: Revision, _ body: (any MigrationFeed) async throws -> Result) async throws
        -> Result

    /// The first keys of a range, at most `limit`.
    func keys(in range: KeyRange, at revision: Revision, limit: Int) async throws -> [KeyValue]

    func leases() async throws -> [MigrationTables.Lease]

    func authVersion() async throws -> AuthVersion

    /// The member IDs of the active `CORRUPT` alarms.
    func alarms() async throws -> [UInt64]
    /// These include what is left if ``setAlarm(_:isRaised:)`` was interrupted.
    func alarmsOfAnyKind() async throws -> [UInt64]

    func setAlarm(_ id: UInt64, isRaised: Bool) async throws
}

/// The changes of all keys, in order.
public protocol MigrationFeed: Sendable {
    /// The changes of the next whole revisions, until one is at least `goal` or they have about `bytes`. A deletion has version 0.
    ///
    /// Throws ``MigrationError/historyLost`` if they were compacted.
    func next(through goal: Revision, bytes: Int) async throws -> [KeyValue]
}

/// What the source's API tells about its users and roles. Only a snapshot has the hashes of their passwords.
public enum AuthVersion: Hashable, Sendable {
    case noUsersOrRoles
    case known(AuthRevision, isEnabled: Bool)
    /// etcd 3.4 does not report the revision.
    case unknown
}

/// The new cluster that a ``Migrator`` writes to. Every call is safe to retry.
public protocol MigrationTarget: Sendable {
    func status() async throws -> (cluster: UInt64, migration: MigrationStatus)

    /// After an error the command may be applied all the same, also later.
    func apply(_ command: MigrationCommand) async throws -> MigrationStatus

    func digest(from key: [UInt8]) async throws -> RangeDigest
}

public struct SourceSnapshot: Sendable {
    public var view: StoreView
    public var auth: AuthStore
    /// Whether etcd was restored from a backup of Holdfast. The file then has topics and other data that etcd does not serve.
    public var hasRegistries: Bool

    public init(view: StoreView, auth: AuthStore, hasRegistries: Bool = false) {
        (self.view, self.auth, self.hasRegistries) = (view, auth, hasRegistries)
    }
}

extension MigrationSource {
    public func alarmsOfAnyKind() async throws -> [UInt64] { try await alarms() }
}
