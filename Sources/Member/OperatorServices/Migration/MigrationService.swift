internal import Coordination
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
package import ServiceCore

/// holdfast.v1.Migration: the members' side of `holdfast migrate` and `holdfast mirror`.
package final class MigrationService: Service {
    /// A step may be this much longer than `--max-request-bytes`, so that every value fits which an etcd with the same limit has accepted.
    private static let stepOverheadBytes = 4 << 10

    private unowned let member: ServiceHost

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.migrationApply) { [self] request, call throws(RequestError) in
                guard request.afterAttempt != 0 else { return try apply(request, call) }
                member.read(call) { [unowned self] () throws(RequestError) in
                    guard request.afterAttempt - 1 == attempt else {
                        throw RequestError(
                            RegistryError(.staleToken, "the claim is outdated: the migration has another attempt"))
                    }
                    try apply(request, call)
                }
            },
            Route(.migrationDigest) { [self] request, call throws(RequestError) in
                member.list(call) { [unowned self] () throws(RequestError) in try digest(from: request.key, call) }
            },
            Route(.migrationRules) { [self] request, call throws(RequestError) in
                member.read(call) { [unowned self] in respondWithRules(unless: request.version, call) }
            },
            Route(.migrationLeases) { [self] request, call throws(RequestError) in
                guard request.ids.count <= MigrationStep.versionsMax else {
                    throw RequestError(.invalidArgument, "holdfast: at most \(MigrationStep.versionsMax) leases")
                }
                member.list(call) { [unowned self] () throws(RequestError) in try respondWithLeases(request, call) }
            },
            Route(.migrationKeys) { [self] request, call throws(RequestError) in
                member.list(call) { [unowned self] () throws(RequestError) in try respondWithKeys(request, call) }
            },
            Route(.migrationStatus) { [self] request, call throws(RequestError) in
                let read = { [unowned self] in respond(member.node.state.migration?.status ?? .none, call) }
                if request.serializable { read() } else { member.read(call, read) }
            },
        ]
    }

    private var attempt: UInt64 {
        if case .copying(_, let attempt, _) = member.node.state.migration?.status { attempt } else { 0 }
    }

    private var copy: StoreView? {
        if case .copying(let copy) = member.node.state.migration { copy.view } else { nil }
    }

    private var newCopy: StoreView? {
        if case .copying(let copy) = member.node.state.migration { copy.newView } else { nil }
    }

    private func apply(_ request: MigrationApplyRequest, _ call: Call) throws(RequestError) {
        guard case .migration(let command) = Command(decoding: request.command) else {
            throw RequestError(
                .invalidArgument, "holdfast: invalid command of a migration; use the `holdfast` of the members' release"
            )
        }
        guard
            request.command.count <= max(member.settings.requestBytesMax, MigrationStep.usualBytesMax)
                + Self.stepOverheadBytes
        else {
            throw RequestError(.requestTooLarge)
        }
        try checkRoom(for: command)
        let encoded = try member.authorised(.migration(addingDetails(of: request, to: command)), call).encode()
        advanceClusterTime(toMilliseconds: request.sourceMilliseconds)
        member.submit(
            .write(command: encoded), call,
            .write { [unowned self] outcome throws(RequestError) in
                guard case .migration(let status) = try outcome.success() else { return }
                respond(status, at: outcome.revision, call)
            })
    }

    private static let keyOverheadBytes = 64

    private func checkRoom(for command: MigrationCommand) throws(RequestError) {
        // The quota applies to each copy separately, and the memory limit to both together.
        guard case .step(_, _, let step) = command, let copy = newCopy ?? copy else { return }
        // A mirror keeps no history, and must copy everything again after a compaction of the first site.
        let (data, remedy) =
            mirror == nil
            ? ("keys and their history", "raise it, or compact the source") : ("keys", "raise it at the second site")
        // Deletions are not counted, so that a full copy can shrink.
        let puts = step.versions.lazy.map(\.keyValue).filter { $0.version != 0 }
        let bytes = puts.reduce(0) { $0 + $1.key.count + $1.value.count }
        let (memory, growth) = (member.room.memory, bytes + Self.keyOverheadBytes * puts.count)
        // The workers of queues may exceed the limits at the first site, so allow for that. The history does not count,
        // because the next report compacts it.
        let isChange = if case .mirror = step { true } else { false }
        let allowance = member.room.quota.reserve + copy.historyBytes
        if bytes > 0, !member.quota.hasRoom(for: isChange ? -allowance : bytes, in: copy) {
            throw RequestError(.resourceExhausted, "holdfast: the \(data) exceed --quota-backend-bytes; \(remedy)")
        }
        if bytes > 0, member.isPeerOutOfMemory || memory.used + growth > memory.limit + (isChange ? memory.reserve : 0)
        {
            throw RequestError(
                .resourceExhausted,
                newCopy == nil
                    ? "holdfast: the \(data) exceed the member's memory limit; \(remedy)"
                    : "holdfast: the new copy does not fit into the member's memory limit beside the old one, which stays; \(remedy), or delete both with `holdfast mirror drop`"
            )
        }
        if case .finish = step, !member.node.state.alarms.raised.isEmpty {
            throw RequestError(
                .failedPrecondition,
                "holdfast: the new cluster has an alarm, and would reject writes; see `holdfast check`")
        }
    }

    private func addingDetails(of request: MigrationApplyRequest, to command: MigrationCommand) -> MigrationCommand {
        guard case .step(let attempt, let number, .report(var report)) = command else { return command }
        // The request may have waited, and the sender's clock may be ahead. The earlier of the two times is safe in
        // both cases.
        let now = Clocks.realtime() / 1_000_000
        let own = now - min(now, UInt64(report.lagMilliseconds))
        report.details = MirrorReport.Details(
            sourceHistory: request.sourceHistory,
            sourceMilliseconds: request.sourceMilliseconds <= Self.millisecondsMax ? request.sourceMilliseconds : 0,
            completeUnixMilliseconds: request.completeUnixMilliseconds == 0
                ? own : min(own, request.completeUnixMilliseconds))
        report.details?.sourceBookmark = Cursor(request.sourceBookmark)
        report.details?.longestHoldMilliseconds = request.longestHoldMilliseconds
        return .step(attempt: attempt, number: number, .report(report))
    }

    /// Advances cluster time to that of the mirrored cluster, by which its reservations and quarantines end. A mirror
    /// has no leases that the jump could end.
    private func advanceClusterTime(toMilliseconds source: UInt64) {
        let node = member.node
        guard node.raft.isLeader, mirror != nil, source <= Self.millisecondsMax else { return }
        let own = node.clusterTime(at: member.loop.now) / 1_000_000
        // Make only one jump in a turn, because the clock does not reflect an earlier one yet.
        guard source > own + 1_000, member.inputs.notices.isEmpty else { return }
        member.enqueue(notice: .stoodStill(for: .milliseconds(source - own)))
    }

    /// Advances the time here too, because the reports may arrive at other members than the leader.
    package func everySecond() {
        if let source = mirror?.report.details?.sourceMilliseconds { advanceClusterTime(toMilliseconds: source) }
    }

    /// A hundred years.
    private static let millisecondsMax: UInt64 = 3_155_760_000_000

    private var mirror: MirrorState? {
        if case .copying(let copy) = member.node.state.migration { copy.mirror } else { nil }
    }

    private func respond(_ status: MigrationStatus, at revision: Revision? = nil, _ call: Call) {
        call.respond(response(status, at: revision).encoded())
    }

    private func response(_ status: MigrationStatus, at revision: Revision? = nil) -> MigrationResponse {
        var response = MigrationResponse()
        response.header = member.header(revision)
        response.authenticates = member.node.state.willAuthenticate
        (response.history, response.origin) = (member.node.state.history.id, member.node.state.history.origin)
        response.mirrorsUsers = member.node.state.mirrorsUsers
        response.featureLevel = UInt64(member.node.state.featureLevel)
        switch status {
        case .none: break
        case .copying(let source, let attempt, let complete):
            (response.state, response.source, response.revision) = (.copying, source, complete.number)
            response.attempt = attempt
            guard let mirror else { break }
            let time = member.node.clusterTime(at: member.loop.now)
            (response.mirror, response.prefix) = (true, mirror.report.prefix)
            response.copiesAgain = newCopy != nil
            response.sourceRevision = mirror.report.sourceRevision.number
            response.lagMilliseconds = mirror.lagMilliseconds(at: time, unixNanoseconds: Clocks.realtime())
            response.silentMilliseconds = max(1, mirror.silentMilliseconds(at: time))
            response.sourceHistory = mirror.report.details?.sourceHistory ?? 0
            response.sourceBookmark = mirror.report.details?.sourceBookmark?.text ?? ""
        case .finished(let source, let revision):
            (response.state, response.source, response.revision) = (.finished, source, revision.number)
        }
        return response
    }

    private func respondWithLeases(_ request: MigrationLeasesRequest, _ call: Call) throws(RequestError) {
        let table = member.node.state.leases
        var response = MigrationLeasesResponse()
        response.header = member.header()
        for id in request.ids.lazy.map({ LeaseID($0) }) {
            if let lease = table.keyLease(id) {
                var found = MigrationLease()
                (found.id, found.ttlMilliseconds) = (id.rawValue, lease.timeToLive.milliseconds)
                found.deadlineNanoseconds = lease.deadline
                response.leases.append(found)
            } else if table[id] == nil, request.revision < table.endedKeyLeases.forgottenThrough.number {
                throw RequestError(StoreError.compacted)
            }
        }
        call.respond(response.encoded())
    }

    private static let pageKeysMax = 2_048
    private static let pageBytes = 1 << 20

    private func respondWithKeys(_ request: MigrationKeysRequest, _ call: Call) throws(RequestError) {
        guard case .copying(let copy) = member.node.state.migration, copy.mirror != nil, copy.isComplete else {
            throw RequestError(.failedPrecondition, "holdfast: this cluster is not a mirror with a complete copy")
        }
        guard !request.key.isEmpty, !request.rangeEnd.isEmpty else {
            throw RequestError(.invalidArgument, "holdfast: key and range_end must not be empty")
        }
        let status = response(Migration.copying(copy).status)
        var (response, count, bytes) = (MigrationKeysResponse(), 0, 0)
        (response.header, response.status) = (member.header(), status)
        let keysMax = member.slice(Self.pageKeysMax)
        copy.view.scan(KeyRange(key: request.key, end: request.rangeEnd)) { key, value in
            if count == keysMax || bytes >= Self.pageBytes { response.next = Array(key) }
            (count, bytes) = (count + 1, bytes + key.count + value.count)
            return response.next.isEmpty
        }
        // A later revision may have arrived in part.
        let query = RangeQuery(
            KeyRange(key: request.key, end: response.next.isEmpty ? request.rangeEnd : response.next),
            revision: min(Revision(status.revision), copy.view.revision))
        let found: [MVCC.KeyValue]
        do throws(StoreError) { found = try copy.view.range(query).keyValues } catch { throw RequestError(error) }
        for keyValue in found where !keyValue.key.starts(with: MirroredLeases.prefix) {
            var key = MigrationKey()
            (key.key, key.value) = (keyValue.key, keyValue.value)
            (key.modRevision, key.lease) = (keyValue.modified.number, keyValue.lease.rawValue)
            response.keys.append(key)
        }
        call.respond(response.encoded())
    }

    private func respondWithRules(unless known: UInt64, _ call: Call) {
        let rules = member.node.state.accessRules
        var response = MigrationRulesResponse()
        (response.header, response.version) = (member.header(), rules.version)
        if response.version != known { response.rules = rules.encode() }
        call.respond(response.encoded())
    }

    private func digest(from key: [UInt8], _ call: Call) throws(RequestError) {
        guard let copy else { throw RequestError(.failedPrecondition, "holdfast: no migration is in progress") }
        let digest = RangeDigest(copy, from: key.isEmpty ? RangeDigest.unbounded : key)
        var response = MigrationDigestResponse()
        response.header = member.header()
        (response.rangeEnd, response.count, response.hash) = (digest.end, Int64(digest.count), digest.hash)
        call.respond(response.encoded())
    }
}
