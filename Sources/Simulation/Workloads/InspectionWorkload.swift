internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// Does what an operator and the monitoring do beside the other workloads: reads metrics and listings, and empties shared tables.
package final class InspectionWorkload: Workload {
    /// Operators raise alarms for the IDs from 1 to this, which no member has.
    package static let operatorAlarmsMax = 1 << 30
    package static let needsRoot = true
    private let host: WorkloadHost
    private let authRevision = Guarded<UInt64>(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        var configuration = worker.client.configuration
        let openSpans = Guarded(0)
        configuration.hooks.trace = { _ in
            openSpans.change { $0 += 1 }
            return TraceSpan(metadata: ["traceparent": worker.name]) { _ in openSpans.change { $0 -= 1 } }
        }
        let (ended, end) = AsyncStream.makeStream(of: Never.self)
        let client = HoldfastClient(configuration) { for await _ in ended {} }
        try await together([
            { try await client.run() },
            { [host] in
                defer { end.finish() }
                try await worker.takeTurns(every: .seconds(2)) {
                    if openSpans.value != 0 { host.violate(.once, "\(openSpans.value) spans were not ended once") }
                    try await self.step(client, worker)
                }
            },
        ])
    }

    private func step(_ client: HoldfastClient, _ worker: Worker) async throws {
        switch worker.draw(below: 8) {
        case 0: if let page = try? await client.page("/metrics") { checkTables(in: page) }
        case 1:
            var request = ClearTableRequest()
            request.table = worker.pick(["waiting-calls", "waiting-calls", "tokens", "client-ids"])
            let last = request.table == "waiting-calls" ? host.lastClearOfWaits : nil
            last?.change { $0 = host.now }
            defer { last?.change { $0 = host.now } }
            _ = try await client.change(.quotasClear, request)
            host.log("emptied \(request.table)")
        case 2:
            let (before, revision) = (authRevision.value, try await client.users.status().revision)
            if revision < before { host.violate(.linearizable, "the auth revision is \(revision) after \(before)") }
            authRevision.change { $0 = max($0, revision) }
        case 3:
            for alarm in try await client.alarms()
            where alarm.kind != .noSpace && !(1...UInt64(Self.operatorAlarmsMax)).contains(alarm.member.number) {
                host.violate(.sameState, "the cluster has raised \(alarm)")
            }
        case 4:
            let response: AuditedRanges = try await client.ask(.auditRanges, PolicyListRequest())
            for range in response.ranges where range.usedBytes > range.bytes {
                host.violate(.withinLimits, "an audit log has \(range.usedBytes) of \(range.bytes) bytes")
            }
        default:
            var request = DescribeLockRequest()
            request.name = "lock-\(worker.draw(below: 10))"
            let holders = (try await client.ask(.locksDescribe, request) as DescribeLockResponse).places.filter(\.held)
            if holders.count > 1, holders.contains(where: { $0.mode == .exclusive }) {
                host.violate(.oneHolder, "\(request.name) has the holders \(holders.map(\.token))")
            }
        }
    }

    private func checkTables(in page: [UInt8]) {
        var samples: [Substring: Int] = [:]
        let lines = String(decoding: page, as: UTF8.self).split(separator: "\n").map { $0.split(separator: " ") }
        for fields in lines where fields.count == 2 { samples[fields[0]] = Int(fields[1]) }
        for table in ["client-ids", "request-ids", "tokens", "lock-waits", "subscriptions"] {
            let label = "{table=\"\(table)\"}"
            guard let entries = samples["holdfast_table_entries\(label)"],
                let limit = samples["holdfast_table_entries_limit\(label)"]
            else { continue }
            if !(0...limit).contains(entries) {
                host.violate(.withinLimits, "a member has \(entries) of \(limit) \(table)")
            }
            host.log("a member has \(entries) \(table)")
        }
    }
}
