internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica

/// holdfast.v1.Quotas: sets and lists the quotas of tenants, and enforces the limits that each member has for its own clients.
package final class QuotasService: Service {
    /// A write that exceeds a rate is rejected after this time. An immediate error would make its client send the next one at once.
    static let pause: Duration = .milliseconds(250)
    private static let heldMax = 65_536
    /// The rejections of one turn of the event loop, so that other clients do not wait for thousands of them.
    private static let rejectionsPerTurn = 8

    private struct Usage {
        /// The moment at which the admitted writes have used up their rate. Writes are admitted while it is less than a second ahead.
        var busyUntil: UInt64 = 0
        /// The watchers at the last count, and those that were created since.
        var watchersAtMost: UInt64?
    }

    private unowned let member: ServiceHost
    private var usage: [Quota.Subject: Usage] = [:]
    /// The number of rejected requests, by the description of their quota. The reason in an entry's error begins with
    /// that description.
    private var rejected: [String: UInt64] = [:]
    private var held: [(call: Call, quota: Quota, due: Instant)] = []
    private var released = 0
    private var watchersCountedAt: Instant?

    package init(_ member: ServiceHost) { self.member = member }

    private var table: QuotaTable { member.node.state.quotas }

    package var routes: [Route] {
        [
            Route(.quotasSet) { [self] request, call throws(RequestError) in
                try member.write(.policy(.quota(try quota(request))), call)
            },
            Route(.quotasUpdate, update),
            Route(.quotasClear) { [self] request, call throws(RequestError) in try member.clear(request, call) },
            Route(.quotasList) { [self] _, call throws(RequestError) in
                try member.listLocally(call) { [unowned self] () throws(RequestError) in try list(call) }
            },
        ]
    }

    private func update(_ request: UpdateQuotaRequest, _ call: Call) throws(RequestError) {
        guard let named = request.quota else { throw RequestError(.invalidArgument, "holdfast: quota is required") }
        let quota = try quota(named)
        let cleared = try ClearedLimits(request.clear, of: ["keys", "bytes", "writes_per_second", "watchers"])
        var update = QuotaUpdate(quota.subject)
        (update.keys, update.bytes) = (cleared.limit("keys", quota.keys), cleared.limit("bytes", quota.bytes))
        update.writesPerSecond = cleared.limit("writes_per_second", quota.writesPerSecond)
        update.watchers = cleared.limit("watchers", quota.watchers)
        try member.write(.policy(.updateQuota(update)), call)
    }

    private func quota(_ request: TenantQuota) throws(RequestError) -> Quota {
        var quota = Quota(request.user.isEmpty ? .prefix(request.prefix) : .user(Array(request.user.utf8)))
        (quota.keys, quota.bytes) = (request.keys, request.bytes)
        (quota.writesPerSecond, quota.watchers) = (request.writesPerSecond, request.watchers)
        try RequestError.checkPolicyName(quota.name)
        guard request.user.isEmpty || (request.prefix.isEmpty && request.keys == 0 && request.bytes == 0) else {
            throw RequestError(
                .invalidArgument,
                "holdfast: keys have no owner, so the quota of a user can limit only writes and watchers. Give the user's prefix a quota of its own"
            )
        }
        return quota
    }

    private func list(_ call: Call) throws(RequestError) {
        let principal = member.isAuthEnabled ? try member.principal(of: call) : nil
        var response = TenantQuotas()
        response.header = member.header()
        for report in member.quotaReports() where member.shows(report.quota, to: principal) {
            let quota = report.quota
            var listed = TenantQuota()
            if quota.isOfUser {
                listed.user = String(decoding: quota.name, as: UTF8.self)
            } else {
                listed.prefix = quota.name
            }
            (listed.usedKeys, listed.usedBytes) = (UInt64(report.usage.keys), UInt64(report.usage.bytes))
            (listed.keys, listed.bytes) = (quota.keys, quota.bytes)
            (listed.writesPerSecond, listed.watchers) = (quota.writesPerSecond, quota.watchers)
            listed.rejected = report.rejected
            response.quotas.append(listed)
        }
        call.respond(response.encoded())
    }

    func rejections(by quota: Quota) -> UInt64 { rejected.isEmpty ? 0 : rejected[quota.description] ?? 0 }

    /// Counts a write of this member's clients if a quota of keys or bytes has rejected it.
    func note(_ outcome: Outcome) {
        guard case .success(.rejected(let error)) = outcome.result, error.isOverQuota,
            let end = error.reason.lastIndex(of: "\"")
        else { return }
        rejected[String(error.reason[...end]), default: 0] += 1
    }

    package func everySecond() {
        if rejected.count > table.quotas.count {
            let known = Set(table.quotas.map(\.description))
            rejected = rejected.filter { known.contains($0.key) }
        }
        guard !usage.isEmpty else { return }
        let quotas = Dictionary(table.quotas.map { ($0.subject, $0) }) { first, _ in first }
        usage = usage.filter { quotas[$0.key] != nil }
        // Watchers are not counted while there is no limit, so the count would be outdated when one is set.
        for (subject, quota) in quotas where quota.watchers == 0 { usage[subject]?.watchersAtMost = nil }
    }

    private func quotas(of keys: [[UInt8]], _ user: UserName?, in table: QuotaTable) -> [Quota] {
        var positions = user.flatMap(table.position).map { [$0] } ?? []
        for key in keys { table.forEach(of: key) { if !positions.contains($0) { positions.append($0) } } }
        return positions.map { table.quotas[$0] }
    }

    // MARK: Writes

    /// Counts a write for the quotas of its user and its keys. Returns false if it exceeds a rate: the call then fails after a pause.
    func admits(_ command: Command, _ call: Call) throws(RequestError) -> Bool {
        switch command {
        case .put, .deleteRange, .transaction:
            let user = try member.user(of: call)
            if command.writesOnly(where: { key, _ in !member.node.state.quotas.limitsRate(of: key, user) }) {
                return true
            }
        default: break
        }
        guard !releasesLock(command), let keys = Self.writtenKeys(of: command) else { return true }
        let user = try member.user(of: call)
        let limited = quotas(of: keys, user, in: table).filter { $0.writesPerSecond > 0 }
        let now = member.loop.now.nanoseconds
        if let exceeded = limited.first(where: { usage[$0.subject]?.busyUntil ?? 0 >= now + 1_000_000_000 }) {
            rejected[exceeded.description, default: 0] += 1
            guard held.count - released < Self.heldMax else { throw Self.rateError(exceeded) }
            held.append((call, exceeded, member.loop.now + Self.pause))
            if held.count == 1 { member.loop.schedule(after: Self.pause) { [unowned self] in releaseDue() } }
            return false
        }
        // Otherwise a user without permission could use up the rate of another tenant's prefix.
        for quota in limited where quota.isOfUser || (try? member.requireWritable(keys, call)) != nil {
            let start = max(usage[quota.subject]?.busyUntil ?? 0, now)
            usage[quota.subject, default: Usage()].busyUntil = start + 1_000_000_000 / quota.writesPerSecond
        }
        return true
    }

    /// Whether it only deletes the key of an etcd lock or election, which is named after its lease.
    private func releasesLock(_ command: Command) -> Bool {
        let range: KeyRange
        switch command {
        case .deleteRange(let deletion): range = deletion.range
        case .transaction(let transaction) where transaction.success.count == 1 && transaction.failure.isEmpty:
            guard case .deleteRange(let deletion) = transaction.success[0],
                transaction.succeeds(bySingleKeysIn: member.node.state.view) == true
            else { return false }
            range = deletion.range
        default: return false
        }
        guard range.isSingleKey, let found = member.node.state.view.get(range.key), found.lease != .none else {
            return false
        }
        return range.key.reversed().starts(with: EtcdLockQueue([]).key(of: found.lease).reversed())
    }

    /// Nil for commands that no rate limits: those of operators, and those that release something.
    private static func writtenKeys(of command: Command) -> [[UInt8]]? {
        func keys(of operation: MVCC.Operation) -> [[UInt8]] {
            switch operation {
            case .range: []
            case .put(let put): [put.key]
            case .deleteRange(let delete): [delete.range.key]
            case .transaction(let nested): (nested.success + nested.failure).flatMap(keys)
            }
        }
        return switch command {
        case .put(let put): [put.key]
        case .deleteRange(let delete): [delete.range.key]
        case .transaction(let transaction): keys(of: .transaction(transaction))
        case .registry(let command, nil): command.ratedKey.map { [$0] }
        case .registry(let command, let transaction?):
            keys(of: .transaction(transaction)) + (command.ratedKey.map { [$0] } ?? [])
        case .grantLease: []
        default: nil
        }
    }

    private static func rateError(_ quota: Quota) -> RequestError {
        let error = RegistryError(
            .limit, "\(quota) allows \(quota.writesPerSecond) writes per second",
            current: Int64(clamping: quota.writesPerSecond))
        return RequestError(error, .writeRate)
    }

    private func releaseDue() {
        for (call, quota, due) in held[released...].prefix(Self.rejectionsPerTurn) where due <= member.loop.now {
            released += 1
            call.fail(Self.rateError(quota))
        }
        if released > held.count / 2 {
            held.removeFirst(released)
            released = 0
        }
        guard released < held.count else { return }
        member.loop.schedule(at: max(held[released].due, member.loop.now + .milliseconds(1))) { [unowned self] in
            releaseDue()
        }
    }

    // MARK: Watchers

    /// The error if one more watcher would exceed the quota of its user, or of a prefix of its first key. Otherwise it is counted.
    func watcherError(_ range: KeyRange, of user: UserName?) -> RequestError? {
        guard !member.node.state.quotas.isEmpty else { return nil }
        let limited = quotas(of: [range.key], user, in: table).filter { $0.watchers > 0 }
        func firstExceeded() -> Quota? { limited.first { usage[$0.subject]?.watchersAtMost ?? .max >= $0.watchers } }
        // Watchers that have ended are found by counting all, which a tenant at its limit must not cause for every request.
        let isUncounted = limited.contains { usage[$0.subject]?.watchersAtMost == nil }
        let pause = min(.milliseconds(member.watchers.watcherCount / 1_000), Self.pause)
        if firstExceeded() != nil, isUncounted || watchersCountedAt.map({ member.loop.now >= $0 + pause }) ?? true {
            countWatchers()
        }
        if let exceeded = firstExceeded() {
            rejected[exceeded.description, default: 0] += 1
            return RequestError(
                .resourceExhausted, "holdfast: \(exceeded) allows \(exceeded.watchers) watchers", .quota)
        }
        for quota in limited { usage[quota.subject]?.watchersAtMost? += 1 }
        return nil
    }

    private func countWatchers() {
        let table = table
        var counts = [UInt64](repeating: 0, count: table.quotas.count)
        member.services.watch.forEachWatcher { range, user in
            table.forEach(of: range.key) { counts[$0] += 1 }
            if let position = user.flatMap(table.position) { counts[position] += 1 }
        }
        for (quota, count) in zip(table.quotas, counts) where quota.watchers > 0 {
            usage[quota.subject, default: Usage()].watchersAtMost = count
        }
        watchersCountedAt = member.loop.now
    }
}
