package import Coordination
package import EtcdAPI
internal import EtcdFiles
package import Holdfast
internal import HoldfastAPI
package import MVCC
internal import Protobuf

/// The etcd of a migration, through its v3 API.
package struct EtcdSource: MigrationSource {
    /// The number of leases that are looked up at the same time.
    private static let lookupsMax = 64
    /// How often the list of leases is read again because a member responded that may lag.
    private static let listTriesMax = 10

    private let client: HoldfastClient
    private let timeout: Duration
    private let alarm: AlarmType

    /// - Parameters:
    ///   - timeout: the longest wait for a change that is known to exist.
    ///   - alarm: the kind that stops writes. A simulation has a Holdfast cluster in the place of etcd, and needs another kind.
    package init(_ client: HoldfastClient, timeout: Duration, alarm: AlarmType = .corrupt) {
        (self.client, self.timeout, self.alarm) = (client, timeout, alarm)
    }

    /// A `CORRUPT` alarm does not stop a Holdfast cluster in the same way, and no watch would copy its registries.
    package func checkIsEtcd() async throws {
        _ = try await position()
        do throws(HoldfastError) {
            _ = try await client.ask(.operationsTime, TimeRequest())
        } catch {
            guard error.kind == .unavailable || error.kind == .cancelled else { return }
            throw error
        }
        throw ClusterFailure.unusable(
            "--from is a Holdfast cluster. To move one, replace its members one by one, or restore a backup.")
    }

    package func position() async throws -> (cluster: UInt64, revision: MVCC.Revision) {
        let header = try await currentHeader()
        return (header.clusterID, MVCC.Revision(header.revision))
    }

    /// The header of a linearizable read.
    private func currentHeader() async throws -> ResponseHeader {
        let response: RangeResponse = try await ask(.kvRange, Self.probe(at: 0))
        return response.header ?? ResponseHeader()
    }

    /// Makes the members apply everything that is committed, and returns their IDs. The client sends reads to its endpoints in turn.
    private func refreshMembers() async throws -> Set<UInt64> {
        var members: Set<UInt64> = []
        for _ in client.configuration.endpoints { members.insert(try await currentHeader().memberID) }
        return members
    }

    private static func probe(at revision: Int64) -> RangeRequest {
        var request = RangeRequest()
        (request.key, request.revision, request.countOnly) = ([0], revision, true)
        return request
    }

    package func snapshot() async throws -> SourceSnapshot {
        var bytes: [UInt8] = []
        do {
            _ = try await refreshMembers()
            try await client.downloadSnapshot { bytes += $0 }
            let file = try BackupFile(FileContents(bytes))
            let hasRegistries = file.source != .holdfast && file.source != .etcd(.none)
            return SourceSnapshot(view: file.state.view, auth: file.state.auth, hasRegistries: hasRegistries)
        } catch let error as HoldfastError {
            throw ClusterFailure.source(error)
        } catch let error as BackupFileError {
            throw ClusterFailure.unusable("the snapshot of etcd: \(error.message)")
        }
    }

    package func isCompacted(_ revision: MVCC.Revision) async throws -> Bool {
        do throws(HoldfastError) {
            _ = try await client.ask(.kvRange, Self.probe(at: revision.number))
            return false
        } catch {
            guard error.code == .compacted else { throw ClusterFailure.source(error) }
            return true
        }
    }

    package func watch<Result>(
        after revision: MVCC.Revision, _ body: (any MigrationFeed) async throws -> Result
    ) async throws -> Result {
        do {
            return try await client.withWatch(of: .from(Key([0])), after: Holdfast.Revision(revision.number)) {
                try await body(Feed(events: $0, timeout: timeout))
            }
        } catch let error as HoldfastError {
            throw Self.watchFailure(error)
        }
    }

    package func keys(in range: MVCC.KeyRange, at revision: MVCC.Revision, limit: Int) async throws -> [MVCC.KeyValue] {
        var request = RangeRequest()
        (request.key, request.rangeEnd) = (range.key, range.end)
        (request.revision, request.limit) = (revision.number, Int64(limit))
        let response: RangeResponse = try await ask(.kvRange, request)
        return response.kvs.map {
            MVCC.KeyValue(
                key: $0.key, value: $0.value, created: MVCC.Revision($0.createRevision),
                modified: MVCC.Revision($0.modRevision), version: $0.version, lease: MVCC.LeaseID($0.lease))
        }
    }

    package func leases() async throws -> [MigrationTables.Lease] {
        var waiting = try await leaseIDs()[...]
        return try await withThrowingTaskGroup(of: MigrationTables.Lease.self) { group in
            func lookUpNext() { if let id = waiting.popFirst() { group.addTask { try await lease(id) } } }
            for _ in 0..<Self.lookupsMax { lookUpNext() }
            var leases: [MigrationTables.Lease] = []
            while let lease = try await group.next() {
                leases.append(lease)
                lookUpNext()
            }
            return leases.sorted { $0.id < $1.id }
        }
    }

    /// A member of etcd lists the leases that it has applied. So the list counts only from a member that has served a linearizable read.
    private func leaseIDs() async throws -> [Int64] {
        var current: Set<UInt64> = []
        for _ in 0..<Self.listTriesMax {
            current.formUnion(try await refreshMembers())
            let response: LeaseLeasesResponse = try await ask(.leaseLeases, LeaseLeasesRequest())
            if let header = response.header, current.contains(header.memberID) { return response.leases.map(\.id) }
        }
        throw ClusterFailure.unusable(
            "etcd: requests reach other members each time; name the members in --from, not a load balancer")
    }

    private func lease(_ id: Int64) async throws -> MigrationTables.Lease {
        var request = LeaseTimeToLiveRequest()
        request.id = id
        let response: LeaseTimeToLiveResponse = try await ask(.leaseTimeToLive, request)
        guard response.grantedTTL > 0 else {
            throw ClusterFailure.unusable(
                "etcd: lease \(Holdfast.LeaseID(id)) is listed, but its leader does not know it")
        }
        return MigrationTables.Lease(MVCC.LeaseID(id), TimeToLive(seconds: UInt64(response.grantedTTL)))
    }

    package func authVersion() async throws -> AuthVersion {
        let users: AuthUserListResponse = try await ask(.userList, AuthUserListRequest())
        let roles: AuthRoleListResponse = try await ask(.roleList, AuthRoleListRequest())
        if users.users.isEmpty, roles.roles.isEmpty { return .noUsersOrRoles }
        do throws(HoldfastError) {
            let status: AuthStatusResponse = try await client.ask(.authStatus, AuthStatusRequest())
            return .known(AuthRevision(status.authRevision), isEnabled: status.enabled)
        } catch {
            guard error.code == .unsupported else { throw ClusterFailure.source(error) }
            return .unknown
        }
    }

    package func alarms() async throws -> [UInt64] {
        let response: AlarmResponse = try await ask(.alarm, AlarmRequest())
        return response.alarms.filter { $0.alarm == alarm }.map(\.memberID)
    }

    package func alarmsOfAnyKind() async throws -> [UInt64] {
        Set(try await ask(.alarm, AlarmRequest()).alarms.map(\.memberID)).sorted()
    }

    /// In etcd the first NOSPACE alarm takes the place of a CORRUPT one, and allows deletions again. So one is raised before, and cleared after.
    package func setAlarm(_ id: UInt64, isRaised: Bool) async throws {
        let kinds = alarm == .noSpace ? [alarm] : isRaised ? [.noSpace, alarm] : [alarm, .noSpace]
        for kind in kinds {
            _ = try await ask(
                .alarm, AlarmRequest(action: isRaised ? .activate : .deactivate, memberID: id, alarm: kind))
        }
    }

    private func ask<Request, Response>(
        _ method: Method<Request, Response>, _ request: Request
    ) async throws(ClusterFailure) -> Response {
        do throws(HoldfastError) { return try await client.ask(method, request) } catch {
            throw ClusterFailure.source(error)
        }
    }

    private static func watchFailure(_ error: HoldfastError) -> any Error {
        error.code == .compacted ? MigrationError.historyLost : ClusterFailure.source(error)
    }

    private struct Feed: MigrationFeed {
        let events: WatchEvents
        let timeout: Duration

        func next(through goal: MVCC.Revision, bytes: Int) async throws -> [MVCC.KeyValue] {
            // A watch has no timeout, and retries while no member is reachable.
            try await withThrowingTaskGroup(of: [MVCC.KeyValue].self) { group in
                group.addTask { try await read(through: goal, bytes: bytes) }
                group.addTask {
                    try await HoldfastClock().sleep(for: max(timeout, .seconds(30)))
                    throw ClusterFailure.unusable(
                        "etcd: the changes up to revision \(goal.number) did not arrive in time")
                }
                defer { group.cancelAll() }
                return try await group.next() ?? []
            }
        }

        private func read(through goal: MVCC.Revision, bytes bytesMax: Int) async throws -> [MVCC.KeyValue] {
            var (changes, bytes) = ([MVCC.KeyValue](), 0)
            do throws(HoldfastError) {
                for try await batch in events {
                    for change in batch.events.map(MVCC.KeyValue.init) {
                        bytes += change.key.count + change.value.count
                        changes.append(change)
                    }
                    if let last = changes.last, last.modified >= goal || bytes >= bytesMax { break }
                }
            } catch {
                throw EtcdSource.watchFailure(error)
            }
            // The target would reject the step as malformed, without naming the key.
            if let reserved = changes.first(where: { SystemKeyspace.contains($0.key) }) {
                throw ClusterFailure.unusable(
                    "etcd: \(BackupFileError.reservedKey(revision: reserved.modified.number).message)")
            }
            return changes
        }
    }
}
