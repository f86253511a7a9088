import Foundation
import Holdfast
import HoldfastTestServer
import ManualTestKit
import TestKit
import Testing
import TimeTestKit

/// The tables of `metrics.md` are generated from the calls that write `/metrics`.
///
/// The calls are read from the sources, because no single member has all metrics: some need a mirror, backups, TLS or peers.
@Suite(.ownThread) struct MetricsPageTests {
    private struct Metric {
        var name: String
        var kind: String
        var help: String
    }

    private static let path = "Sources/Manual/reference/metrics.md"
    private static let marker = "<!-- Made by MetricsPageTests from the sources of the member. -->\n"
    private static let call = ["grpc_method", "grpc_service", "grpc_type"]

    private static let labels: [String: [String]] = [
        "etcd_cluster_version": ["cluster_version"], "etcd_server_id": ["server_id"],
        "etcd_server_version": ["server_version"], "etcd_server_healthcheck": ["type", "name"],
        "etcd_server_healthchecks_total": ["type", "name", "status"],
        "etcd_network_active_peers": ["Local", "Remote"], "etcd_network_disconnected_peers_total": ["Local", "Remote"],
        "etcd_network_peer_received_bytes_total": ["From"], "etcd_network_peer_round_trip_time_seconds": ["To"],
        "etcd_network_peer_sent_bytes_total": ["To"], "etcd_network_peer_sent_failures_total": ["To"],
        "grpc_server_handled_total": ["grpc_code"] + call, "grpc_server_handling_seconds": call,
        "grpc_server_msg_received_total": call, "grpc_server_msg_sent_total": call, "grpc_server_started_total": call,
        "holdfast_alarms": ["member", "alarm"], "holdfast_certificate_expiry_timestamp_seconds": ["file", "kind"],
        "holdfast_consumer_lag_messages": ["topic", "consumer"], "holdfast_consumer_overtaken": ["topic", "consumer"],
        "holdfast_consumer_retention_percent": ["topic", "consumer"], "holdfast_memory_bytes": ["use"],
        "holdfast_peer_clock_offset_seconds": ["To"], "holdfast_peer_rejections_total": ["From", "reason"],
        "holdfast_problems": ["kind", "member", "severity"], "holdfast_quota_rejections_total": ["prefix", "user"],
        "holdfast_quota_used_percent": ["prefix"], "holdfast_table_entries": ["table"],
        "holdfast_table_entries_limit": ["table"], "holdfast_version": ["version"],
        "holdfast_watch_cancels_total": ["reason"],
    ]

    /// Finds each `"name", .kind, "help"`. The counters of calls have no kind there.
    private static func metrics() throws -> [Metric] {
        let pattern = #/"([a-z]+_[a-z_]+)",\s+(?:\.(counter|gauge|histogram),\s+)?"([^"]+\.)"/#
        let sources = try RepositoryFiles.paths(below: "Sources/Member", ending: [".swift"]).map(RepositoryFiles.text)
        var metrics: [Metric] = []
        for source in sources where source.range(of: "inout MetricsText") != nil {
            for match in source.matches(of: pattern) {
                let (_, name, kind, help) = match.output
                metrics.append(Metric(name: String(name), kind: String(kind ?? "counter"), help: String(help)))
            }
        }
        return metrics.sorted { $0.name < $1.name }
    }

    @Test func `the reference has every metric, and names no other`() throws {
        let (metrics, page) = (try Self.metrics(), try GeneratedFile(Self.path))
        func section(_ title: String, _ prefixes: String...) -> String {
            let rows = metrics.filter { metric in prefixes.contains { metric.name.hasPrefix($0) } }.map { metric in
                let labels = Self.labels[metric.name, default: []].map { "`\($0)`" }.joined(separator: ", ")
                return ["`\(metric.name)`", metric.kind, labels, Markdown.prose(metric.help)]
            }
            return "\n## \(title)\n\n" + Markdown.table(["Name", "Type", "Labels", "Meaning"], rows)
        }
        let tables = [
            section("Metrics of Holdfast", "holdfast_"), section("Metrics of etcd", "etcd_"),
            section("Calls", "grpc_"), section("The process", "process_", "os_"),
        ].joined()
        try page.expect(tables, after: Self.marker)
        expectEqual(tables.components(separatedBy: "\n| `").count - 1, metrics.count)
        let named = page.text.components(separatedBy: Self.marker)[0].matches(of: #/`([a-z]+_[a-z]+_[a-z_]+)`/#)
        let unknown = Set<String>(named.map { String($0.output.1) }).union(Self.labels.keys)
            .subtracting(metrics.map(\.name))
        expectTrue(unknown.isEmpty)
    }

    @Test func `a member serves no metric, type or label that the reference lacks`() async throws {
        let kinds = Dictionary(try Self.metrics().map { ($0.name, $0.kind) }) { first, _ in first }
        let page = try await withTestServer { try await $0.page("/metrics") }
        var (family, used) = ("", [String: Set<String>]())
        for line in String(decoding: page, as: UTF8.self).split(separator: "\n") where !line.hasPrefix("# HELP") {
            guard !line.hasPrefix("# TYPE") else {
                let words = line.split(separator: " ").map(String.init)
                family = words[2]
                expectEqual(kinds[family], words[3], "\(family)")
                continue
            }
            let pairs = line.split { $0 == "{" || $0 == "," }.dropFirst()
            used[family, default: []].formUnion(pairs.map { String($0.prefix { $0 != "=" }) })
        }
        #expect(used.count > 50)
        for (family, labels) in used {
            let unknown = labels.subtracting(Self.labels[family, default: []]).subtracting(["le"])
            expectTrue(unknown.isEmpty, "\(family)")
        }
    }
}
