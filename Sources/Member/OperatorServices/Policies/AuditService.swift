internal import Coordination
internal import Determinism
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Observability
internal import Protobuf
internal import Reactor
internal import Replica
package import ServiceCore

/// holdfast.v1.Audit: configures and reads the audit log.
package final class AuditService: Service {
    private static let millisecondsDefault: UInt64 = 30 * 86_400_000
    private static let bytesDefault: UInt64 = 16 << 20
    private static let entriesMax: UInt64 = 1_000

    private unowned let member: ServiceHost
    private var droppedLogged = 0
    private var nextLog = Instant(nanoseconds: 0)

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.auditConfigure) { [self] request, call throws(RequestError) in
                try member.write(.policy(.audit(settings(request))), call)
            },
            Route(.auditRanges) { [self] _, call throws(RequestError) in
                member.read(call) { [unowned self] in respondRanges(call) }
            },
            Route(.auditRead) { [self] request, call throws(RequestError) in
                let respond = { [unowned self] () throws(RequestError) in try read(request, call) }
                if request.serializable { try member.listLocally(call, respond) } else { member.list(call, respond) }
            },
        ]
    }

    /// Logs the loss of records, at most once a minute.
    package func everySecond() {
        let audit = member.node.state.audit
        guard audit.droppedCount != droppedLogged, member.loop.now >= nextLog else { return }
        let time = member.node.state.time
        droppedLogged = audit.droppedCount
        for range in audit.ranges where range.lacksRecords(at: time) {
            nextLog = member.loop.now + .seconds(60)
            member.log.warn(
                "audit records were deleted before their age. Unless an operator cleared them, their range is full: raise its --size with `holdfast audit configure`.",
                ["prefix": .bytes(range.settings.prefix), "size": .unsigned(range.settings.bytes)])
        }
    }

    /// The wall clock time of the newest record that these ranges should still have but have lost; 0 if they are
    /// complete.
    private func lostThrough(_ ranges: [AuditRange]) -> UInt64 {
        let now = member.node.clusterTime(at: member.loop.now)
        guard let lost = ranges.filter({ $0.lacksRecords(at: now) }).map(\.lostThrough).max() else { return 0 }
        let unixNow = Clocks.realtime()
        return max((unixNow - min(now - min(lost, now), unixNow)) / 1_000_000, 1)
    }

    private func settings(_ request: AuditedRange) throws(RequestError) -> AuditSettings {
        try RequestError.checkPolicyName(request.prefix)
        var settings = AuditSettings(
            prefix: request.prefix,
            milliseconds: request.milliseconds == 0 ? Self.millisecondsDefault : request.milliseconds,
            bytes: request.bytes == 0 ? Self.bytesDefault : request.bytes)
        (settings.keepsValues, settings.isEnabled) = (request.values, !request.disabled)
        guard settings.milliseconds <= AuditSettings.millisecondsMax, settings.bytes <= AuditSettings.bytesMax else {
            throw RequestError(.invalidArgument, "holdfast: records can be kept for at most ten years, and up to 1 TiB")
        }
        // Deleting keys does not shrink the audit log, so it must not be able to fill the store.
        let audit = member.node.state.audit
        if let quota = member.quota.bytesMax, audit.exceeds(UInt64(quota / 2), with: settings) {
            throw RequestError(
                .invalidArgument,
                "holdfast: the sizes of all audited ranges may add up to \(quota / 2) bytes, half of --quota-backend-bytes"
            )
        }
        let share = member.memory.storeBytesMax / 4
        if audit.exceeds(UInt64(share), with: settings) {
            throw RequestError(
                .invalidArgument,
                "holdfast: the sizes of all audited ranges may add up to \(share) bytes, half of what the memory limit leaves to the store"
            )
        }
        settings.kept = UInt8(request.kept & 7)
        settings.totalBytesMax = min(UInt64(share), member.quota.bytesMax.map { UInt64($0 / 2) } ?? .max)
        return settings
    }

    private func respondRanges(_ call: Call) {
        var response = AuditedRanges()
        response.header = member.header()
        response.ranges = member.node.state.audit.ranges.map { range in
            let settings = range.settings
            var listed = AuditedRange()
            (listed.prefix, listed.milliseconds, listed.bytes) = (
                settings.prefix, settings.milliseconds, settings.bytes
            )
            (listed.values, listed.disabled) = (settings.keepsValues, !settings.isEnabled)
            (listed.records, listed.usedBytes) = (UInt64(range.count), UInt64(range.bytes))
            listed.lostThroughUnixMilliseconds = lostThrough([range])
            return listed
        }
        call.respond(response.encoded())
    }

    private func read(_ request: ReadAuditRequest, _ call: Call) throws(RequestError) {
        let audit = member.node.state.audit
        let now = member.node.clusterTime(at: member.loop.now)
        let (clusterNow, unixNow) = (now / 1_000_000, Clocks.realtime() / 1_000_000)
        let age = request.milliseconds == 0 ? .max : request.milliseconds
        let page = audit.records(
            of: request.access ? AuditLog.accessPrefix : request.name, isExact: request.exact && !request.access,
            before: request.before == 0 ? .max : request.before,
            since: (clusterNow - min(age, clusterNow)) * 1_000_000,
            atMost: member.slice(Int(request.limit == 0 ? Self.entriesMax : min(request.limit, Self.entriesMax))))
        var response = ReadAuditResponse()
        (response.header, response.next, response.audited) = (
            member.header(), page.next ?? 0, request.access || audit.covers(request.name)
        )
        let ranges = request.access ? [] : audit.ranges(of: request.name, isExact: request.exact)
        response.lostThroughUnixMilliseconds = lostThrough(ranges)
        response.wasDisabled = page.wasDisabled
        // Cluster time stands still while there is no leader, so a record may be older than it says.
        response.entries = page.records.map { AuditEntry($0, clusterNow: clusterNow, unixNow: unixNow) }
            .filter { $0.unixMilliseconds >= unixNow - min(age, unixNow) }
        call.respond(response.encoded())
    }
}

extension AuditEntry {
    fileprivate init(_ record: WriteRecord, clusterNow: UInt64, unixNow: UInt64) {
        self.init()
        func text(_ bytes: [UInt8]?) -> String { String(decoding: bytes ?? [], as: UTF8.self) }
        let origin = record.author.origin
        (key, action, revision) = (record.key, Self.name(of: record.action), record.revision.number)
        if record.action == .access { (key, change) = ([], text(Array(key.dropFirst(AuditLog.accessPrefix.count)))) }
        (user, requestID) = (text(record.author.user), text(record.author.requestID))
        (member, address, certificate) = (origin?.member ?? 0, text(origin?.address), text(origin?.certificate))
        clusterMilliseconds = record.time / 1_000_000
        unixMilliseconds =
            origin?.unixMilliseconds ?? unixNow - min(clusterNow - min(clusterMilliseconds, clusterNow), unixNow)
        (lease, valueBytes) = (record.lease.rawValue, record.valueBytes)
        (hasValue, value) = (record.value != nil, record.value ?? [])
        (hasPrevious, previous) = (record.previous != nil, record.previous ?? [])
    }

    private static func name(of action: WriteRecord.Action) -> String {
        switch action {
        case .create: "create"
        case .update: "update"
        case .delete: "delete"
        case .revoke: "revoke"
        case .expire: "expire"
        case .configure: "configure"
        case .disable: "disable"
        case .clear: "clear"
        case .access: "access"
        }
    }
}
