internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LiveMigration

/// Reads the users, roles and quotas of the first site.
final class RulesReader {
    /// etcd needs three requests to tell whether its users have changed.
    private static let etcdInterval = Duration.seconds(1)
    /// etcd 3.4 cannot tell it at all.
    private static let downloadInterval = Duration.seconds(600)

    /// Nil if the user lacks the role root.
    private(set) var rules: AccessRules?
    private let source: HoldfastClient
    private let observer: MirrorObserver
    private let clock = HoldfastClock()
    /// False for etcd.
    private var hasCall = true
    private var checkedAt: HoldfastClock.Instant?
    private var downloadedAt: HoldfastClock.Instant?

    init(of source: HoldfastClient, _ observer: MirrorObserver) { (self.source, self.observer) = (source, observer) }

    /// Makes the next update ask the first site, which may be another one than in the last attempt.
    func begin() { (hasCall, checkedAt) = (true, nil) }

    func update() async throws {
        do {
            try await hasCall ? call() : download()
        } catch ClusterFailure.unusable(let reason) {
            throw MirrorError(reason)
        } catch ClusterFailure.source(let error) {
            try await handle(error)
        } catch let error as HoldfastError {
            try await handle(error)
        }
    }

    private func handle(_ error: HoldfastError) async throws {
        if error.code == .permissionDenied { return rules = nil }
        guard hasCall, error.code == .unsupported else { throw error }
        hasCall = false
        try await update()
    }

    private func call() async throws {
        var request = MigrationRulesRequest()
        request.version = rules?.version ?? 0
        let response: MigrationRulesResponse = try await source.ask(.migrationRules, request)
        guard response.version != request.version else { return }
        guard let decoded = AccessRules(decoding: response.rules) else {
            throw MirrorError("cannot read the users of the first site: use the `holdfast` of its release")
        }
        rules = decoded
    }

    /// Only a snapshot has the hashes of passwords.
    private func download() async throws {
        if let checkedAt, clock.now - checkedAt < Self.etcdInterval { return }
        checkedAt = clock.now
        let etcd = EtcdSource(source, timeout: source.configuration.requestTimeout)
        let version = try await etcd.authVersion()
        if version == .noUsersOrRoles { return (rules, downloadedAt) = (AccessRules(auth: AuthStore()), nil) }
        if let auth = rules?.auth, version == .known(auth.revision, isEnabled: auth.isEnabled) { return }
        if version == .unknown, let downloadedAt, clock.now - downloadedAt < Self.downloadInterval { return }
        if version == .unknown, downloadedAt == nil {
            observer.note("etcd 3.4 does not tell when its users change: a takeover may have those of ten minutes ago")
        }
        observer.showProgress("downloading a snapshot of the first site, for its users")
        rules = AccessRules(auth: try await etcd.snapshot().auth)
        downloadedAt = clock.now
    }
}
