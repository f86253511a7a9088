import Coordination
import Determinism
import LiveMigration
import MVCC
import Synchronization

/// An etcd and a new cluster in memory. Before each call of a migration, clients of the etcd write, and a fault may strike.
final class Clusters: Sendable {
    struct Injected: Error {}

    struct State {
        var random: SplitMix64
        /// Its keys, leases, users and roles are those of the etcd.
        var source = CoordinationState()
        var alarms: [UInt64] = []
        var target = CoordinationState()
        /// Calls that failed for their caller, and take effect later.
        var delayed: [@Sendable (inout State) -> Void] = []
        /// In how many of a thousand calls a fault strikes.
        var faultRate = 0
        var writes = true
        var reportsAuthRevision = true
        /// The number of calls after which the run is killed: all its further calls fail without an effect.
        var callsLeft = Int.max
        var snapshots = 0
        /// Whether the etcd accepted writes at a moment at which the target was open.
        var wereBothOpen = false
        /// Changes the keys that the etcd returns for the comparison.
        var tampers = false
    }

    static let sourceID: UInt64 = 7
    let state: Mutex<State>

    init(seed: UInt64) {
        var first = State(random: SplitMix64(seed: seed))
        for _ in 0..<200 { first.write() }
        state = Mutex(first)
    }

    func migrator(report: @escaping @Sendable (MigrationEvent) -> Void = { _ in }) -> Migrator {
        Migrator(from: Source(clusters: self), to: Target(clusters: self), report: report)
    }

    /// A call that fails before or after its effect, or has its effect later.
    func call<Result: Sendable>(_ body: @escaping @Sendable (inout State) throws -> Result) async throws -> Result {
        await Task.yield()
        try Task.checkCancellation()
        return try state.withLock { state in
            defer { state.note() }
            state.callsLeft -= 1
            guard state.callsLeft >= 0 else { throw Injected() }
            for _ in 0..<state.draw(4) where state.writes { state.write() }
            if !state.delayed.isEmpty, state.draw(8) == 0 { state.delayed.removeFirst()(&state) }
            state.note()
            guard state.draw(1_000) < state.faultRate else { return try body(&state) }
            switch state.draw(3) {
            case 0: _ = try? body(&state)
            case 1: state.delayed.append { _ = try? body(&$0) }
            default: break
            }
            throw Injected()
        }
    }
}

extension CoordinationState {
    @discardableResult
    mutating func run(_ command: Command) -> Outcome? {
        let progress = apply(index: appliedIndex + 1, term: 1, stamp: time + 1, payload: command.encode()[...])
        return if case .done(let outcome) = progress { outcome } else { nil }
    }

    /// The state of a member that got this one as a snapshot.
    var reloaded: CoordinationState? {
        var (encoder, decoder) = (StateSnapshotEncoder(self), StateSnapshotDecoder())
        while let piece = encoder.next(bytesMax: 1 << 16) { _ = decoder.add(piece) }
        return decoder.state
    }

    var versions: [StoredVersion] {
        var all = VersionsByRevision(view)
        while !all.prepare(budget: .max) {}
        return Array(AnyIterator { all.next() })
    }
}

extension Clusters.State {
    mutating func draw(_ bound: Int) -> Int { Int(random.next() % UInt64(bound)) }

    mutating func note() {
        if alarms.isEmpty, target.migration?.status.isFinished == true { wereBothOpen = true }
    }

    /// A request of a client of the etcd.
    mutating func write() {
        guard alarms.isEmpty else { return }
        let (key, lease) = (Array("key \(draw(40))".utf8), LeaseID(Int64(draw(5))))
        let value = [UInt8](repeating: UInt8(draw(256)), count: draw(50) == 0 ? 100_000 : draw(20))
        switch draw(40) {
        case 0: source.run(.compact(Compaction(revision: Revision(max(1, source.revision.number - Int64(draw(60)))))))
        case 1: source.run(.auth(.addRole(RoleName("role \(draw(1_000))"))))
        case 2...4 where lease != .none: source.run(.grantLease(lease, TimeToLive(seconds: UInt64(1 + draw(90)))))
        case 5 where lease != .none: source.run(.revokeLease(lease))
        case 6...9: source.run(.deleteRange(DeleteRangeOperation(KeyRange(key: key, end: key + [0xFF]))))
        case 10...13:
            // With long values, one revision takes several steps.
            let puts: [Operation] = (0..<5).map { .put(PutOperation(key: key + [$0], value: value)) }
            source.run(.transaction(Transaction(success: puts)))
        default: source.run(.put(PutOperation(key: key, value: value, lease: lease)))
        }
    }
}

private struct Source: MigrationSource {
    let clusters: Clusters

    func position() async throws -> (cluster: UInt64, revision: Revision) {
        try await clusters.call { (Clusters.sourceID, $0.source.revision) }
    }

    func snapshot() async throws -> SourceSnapshot {
        try await clusters.call { state in
            state.snapshots += 1
            return SourceSnapshot(view: state.source.view, auth: state.source.auth)
        }
    }

    func isCompacted(_ revision: Revision) async throws -> Bool {
        try await clusters.call { revision < $0.source.view.compacted }
    }

    func watch<Result>(after revision: Revision, _ body: (any MigrationFeed) async throws -> Result) async throws
        -> Result
    {
        try await body(Feed(clusters, after: revision))
    }

    func keys(in range: KeyRange, at revision: Revision, limit: Int) async throws -> [KeyValue] {
        try await clusters.call { state in
            var keys = try state.source.range(RangeQuery(range, limit: Int64(limit), revision: revision)).keyValues
            if state.tampers, !keys.isEmpty { keys[0].version += 1 }
            return keys
        }
    }

    func leases() async throws -> [MigrationTables.Lease] {
        try await clusters.call { $0.source.leases.byDeadline.map { .init($0.id, $0.lease.timeToLive) } }
    }

    func authVersion() async throws -> AuthVersion {
        try await clusters.call { state in
            let auth = state.source.auth
            guard !auth.roles.isEmpty else { return .noUsersOrRoles }
            return state.reportsAuthRevision ? .known(auth.revision, isEnabled: auth.isEnabled) : .unknown
        }
    }

    func alarms() async throws -> [UInt64] { try await clusters.call { $0.alarms } }

    func setAlarm(_ id: UInt64, isRaised: Bool) async throws {
        try await clusters.call { $0.alarms = $0.alarms.filter { $0 != id } + (isRaised ? [id] : []) }
    }
}

private final class Feed: MigrationFeed {
    private let clusters: Clusters
    private let position: Mutex<Revision>

    init(_ clusters: Clusters, after revision: Revision) {
        self.clusters = clusters
        position = Mutex(revision)
    }

    func next(through goal: Revision, bytes: Int) async throws -> [KeyValue] {
        let after = position.withLock { $0 }
        let changes = try await clusters.call { state in
            guard state.source.view.compacted <= after else { throw MigrationError.historyLost }
            let last = Revision(after.number + 1 + Int64(state.draw(20)))
            return state.source.versions.map(\.keyValue).filter { $0.modified > after && $0.modified <= last }
        }
        position.withLock { $0 = changes.last?.modified ?? $0 }
        return changes
    }
}

private struct Target: MigrationTarget {
    let clusters: Clusters

    func status() async throws -> (cluster: UInt64, migration: MigrationStatus) {
        try await clusters.call { (0xABCD << 48, $0.target.migration?.status ?? .none) }
    }

    func apply(_ command: MigrationCommand) async throws -> MigrationStatus {
        try await clusters.call { state in
            if state.draw(10) == 0, let reloaded = state.target.reloaded { state.target = reloaded }
            state.target.sweep(budget: state.draw(50))
            // The client library may send a command twice.
            let results = (0...state.draw(8) / 7).map { _ in state.target.run(.migration(command))?.result }
            guard case .success(.migration(let status)) = results[results.count - 1] else { throw Clusters.Injected() }
            return status
        }
    }

    func digest(from key: [UInt8]) async throws -> RangeDigest {
        try await clusters.call { state in
            guard case .copying(let copy) = state.target.migration else { throw Clusters.Injected() }
            return RangeDigest(copy.view, from: key)
        }
    }
}
