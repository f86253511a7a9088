internal import Coordination
internal import EtcdAPI
internal import HTTP1
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Observability
internal import PeerTransport
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import TLS

/// `/metrics`: counters, and values that are read on request. Names, types and labels that etcd has mean the same here.
/// Metrics of etcd that do not apply to this server are left out.
struct MetricsPage: MemberPart {
    private typealias Names = (consumers: ConsumerReport, quotas: [QuotaReport])

    unowned let member: MemberServer

    private var metrics: MemberMetrics { member.metrics }

    func serve(_ request: HTTP1Request, of session: HTTPSession) {
        guard request.method == "GET" || request.method == "HEAD" else {
            return session.respond(.text(405, "Method Not Allowed\n", fields: [HTTP1Field("Allow", "GET, HEAD")]))
        }
        let text = metricsText(with: names(for: request, of: session))
        session.respond(
            HTTP1Response(status: 200, fields: [HTTP1Field("Content-Type", MetricsText.contentType)], body: text))
    }

    /// The client port shows the names of topics, consumers and tenants only to those who may read them.
    private func names(for request: HTTP1Request, of session: HTTPSession) -> Names {
        guard session.scope != .probes else {
            return (ConsumerReport(host.consumerLags()) { _ in true }, host.quotaReports())
        }
        let token = request.value(of: "authorization").map { Array($0.trimmingPrefix("Bearer ").utf8) }
        // Ignore the certificate of a request from a web page, because a browser sends it for any page.
        let certificate = request.value(of: "origin") == nil ? session.certificate.map(UserCertificate.init) : nil
        return (
            host.consumerReport(token: token, certificate: certificate),
            host.quotaReports(token: token, certificate: certificate)
        )
    }

    private func metricsText(with names: Names) -> [UInt8] {
        var text = MetricsText()
        writeVersions(&text)
        write(host.node, &text)
        write(names.consumers, &text)
        write(names.quotas, &text)
        metrics.health.write(&text)
        writeProblems(&text)
        writePeers(&text)
        writeWatches(&text)
        member.disk.logTimes.write(&text)
        text.single(
            "etcd_disk_defrag_inflight", .gauge, "1 while this member rewrites its snapshots and its log, otherwise 0.",
            host.node.isRewritingFiles ? 1 : 0)
        metrics.timeliness.write(&text)
        metrics.snapshots.write(&text)
        text.single(
            "holdfast_disk_verified_bytes_total", .counter,
            "Bytes of log and snapshot files that the disk scrub has read.",
            host.node.bytesReread)
        text.single(
            "holdfast_disk_damage_found_total", .counter, "Damaged files that the disk scrub has found.",
            metrics.damageFound)
        text.single(
            "holdfast_disk_damage_mended_total", .counter, "Damaged files that were repaired.", metrics.damageRepaired)
        metrics.directory.write(missingEntries: host.node.missingEntries, &text)
        if let free = member.reporter.diskFreeBytes {
            text.single(
                "holdfast_disk_free_bytes", .gauge, "Free bytes on the file system of the data directory.", free)
        }
        member.backups?.write(&text)
        member.process.certificates.write(&text)
        text.single(
            "etcd_network_client_grpc_received_bytes_total", .counter, "Bytes received from gRPC clients.",
            metrics.clientBytesReceived &+ (member.connectionThreads?.bytesReceived ?? 0))
        text.single(
            "etcd_network_client_grpc_sent_bytes_total", .counter, "Bytes sent to gRPC clients.",
            metrics.clientBytesSent &+ (member.connectionThreads?.bytesSent ?? 0))
        metrics.calls.write(&text)
        writeMemory(&text)
        writeProcess(&text)
        return text.bytes
    }

    private func writeProblems(_ text: inout MetricsText) {
        text.begin(
            "holdfast_problems", .gauge,
            "Problems of the cluster as this member sees them, and `holdfast check` prints.")
        let problems = member.reporter.health(stuckWork: host.stuckWork).problems
        let labels = problems.filter { $0.severity != .ok }.map {
            [$0.kind.rawValue, $0.member, $0.severity == .critical ? "critical" : "warning"]
        }
        var written: Set<[String]> = []
        for values in labels where written.insert(values).inserted {
            text.sample(
                labels.count { $0 == values },
                [.init("kind", values[0]), .init("member", values[1]), .init("severity", values[2])])
        }
    }

    private func writeVersions(_ text: inout MetricsText) {
        text.begin(
            "etcd_server_version", .gauge, "The etcd version whose API this member provides, as a label. Always 1.")
        text.sample(1, [.init("server_version", EtcdCompatibility.version)])
        text.begin(
            "etcd_cluster_version", .gauge, "The etcd version whose API the cluster provides, as a label. Always 1.")
        // Only major and minor version.
        let cluster = EtcdCompatibility.clusterVersion.split(separator: ".").prefix(2).joined(separator: ".")
        text.sample(1, [.init("cluster_version", cluster)])
        text.begin("etcd_server_id", .gauge, "This member's ID, as a label. Always 1.")
        text.sample(1, [.init("server_id", String(id.rawValue, radix: 16))])
        text.begin("holdfast_version", .gauge, "The Holdfast version, as a label. Always 1.")
        text.sample(1, [.init("version", ServerSettings.version)])
        text.single(
            "holdfast_debug_build", .gauge, "1 if the member is a debug build, which is not optimised; otherwise 0.",
            BuildKind.current == .debug ? 1 : 0)
    }

    private func write(_ node: ReplicaNode, _ text: inout MetricsText) {
        let isLearner = host.condition.isLearner
        text.single(
            "etcd_server_has_leader", .gauge, "1 if this member knows a leader, otherwise 0.",
            node.raft.leader == nil ? 0 : 1)
        text.single(
            "etcd_server_is_leader", .gauge, "1 if this member is the leader, otherwise 0.", node.raft.isLeader ? 1 : 0)
        text.single(
            "holdfast_leader_lease", .gauge,
            "1 if this member is the leader and its lease allows reads without a round trip.",
            node.holdsLeaderLease ? 1 : 0)
        text.single("etcd_server_is_learner", .gauge, "1 if this member is a learner, otherwise 0.", isLearner ? 1 : 0)
        text.single(
            "etcd_server_leader_changes_seen_total", .counter, "Number of leader changes seen.",
            metrics.leaders.changes)
        text.single(
            "etcd_server_proposals_committed_total", .gauge, "Index of the last committed log entry.",
            node.raft.commitIndex.position)
        text.single(
            "etcd_server_proposals_applied_total", .gauge, "Index of the last applied log entry.",
            node.appliedIndex.position)
        text.single(
            "etcd_server_proposals_pending", .gauge, "Writes from this member's clients that are not committed yet.",
            host.pendingWrites)
        text.single(
            "etcd_server_proposals_failed_total", .counter, "Writes from this member's clients that failed.",
            host.metrics.proposalsFailed)
        text.single(
            "etcd_server_read_indexes_failed_total", .counter,
            "Linearizable reads that failed because no leader confirmed them.", host.metrics.readsFailed)
        text.single(
            "etcd_server_slow_read_indexes_total", .counter,
            "Linearizable reads that timed out while waiting for a leader.", host.metrics.readsTimedOut)
        text.single(
            "holdfast_internal_errors_total", .counter, "Requests that failed because of a bug; the log has each.",
            host.metrics.internalErrors)
        text.single(
            "etcd_debugging_auth_revision", .gauge, "Revision of users and roles.", node.state.auth.revision.number)
        write(node.state.storedView, node.state.store.counts, &text)
        write(node.state.leases, &text)
        text.single(
            "etcd_server_quota_backend_bytes", .gauge,
            "Maximum store size in bytes (--quota-backend-bytes); -1 means no limit.",
            host.quota.reportedBytesMax)
        text.single(
            "holdfast_feed_lag_revisions", .gauge,
            "Revisions that the slowest change feed is behind, of those whose history is kept.",
            host.feedLag)
        if case .copying(let copy) = node.state.migration, let mirror = copy.mirror {
            text.single(
                "holdfast_mirror_lag_seconds", .gauge, "Age of the writes that this mirror may lack.",
                mirror.lagMilliseconds(at: node.clusterTime(at: loop.now), unixNanoseconds: Clocks.realtime()) / 1_000)
            text.single(
                "holdfast_mirror_complete", .gauge,
                "1 if this mirror has a complete copy and can take over, otherwise 0.",
                copy.isComplete ? 1 : 0)
            text.single(
                "holdfast_mirror_silence_seconds", .gauge,
                "Time since `holdfast mirror start` last reported to this mirror.",
                mirror.silentMilliseconds(at: node.clusterTime(at: loop.now)) / 1_000)
        }
        text.begin("holdfast_alarms", .gauge, "Active alarms, by member and type. Always 1.")
        for raised in node.state.alarms.raised {
            text.sample(
                1,
                [
                    .init("member", String(raised.alarm.member, radix: 16)),
                    .init("alarm", raised.alarm.kind == .noSpace ? "NOSPACE" : "CORRUPT"),
                ])
        }
    }

    private func write(_ consumers: ConsumerReport, _ text: inout MetricsText) {
        func samples(_ value: (ConsumerLag) -> Int) {
            for lag in consumers.named {
                text.sample(value(lag), [.init("topic", lag.topic), .init("consumer", lag.consumer)])
            }
            // Report the worst value without labels, so that alerts fire for any reader.
            if let worst = consumers.unnamed.map(value).max() { text.sample(worst, []) }
        }
        text.begin("holdfast_consumer_lag_messages", .gauge, "Stored messages that a consumer has not committed.")
        samples(\.messages)
        text.begin(
            "holdfast_consumer_retention_percent", .gauge,
            "Part of the topic's retention that these messages fill. From 100 on, a publish may delete them.")
        samples(\.retentionPercent)
        text.begin("holdfast_consumer_overtaken", .gauge, "1 if a consumer's next message was deleted, otherwise 0.")
        samples { $0.isOvertaken ? 1 : 0 }
    }

    private func write(_ quotas: [QuotaReport], _ text: inout MetricsText) {
        func samples(_ value: (QuotaReport) -> UInt64?, hidden combine: (UInt64, UInt64) -> UInt64) {
            var hidden: UInt64?
            for report in quotas {
                guard let value = value(report) else { continue }
                if report.isNamed {
                    text.sample(value, [.init(report.quota.isOfUser ? "user" : "prefix", report.quota.nameText)])
                } else {
                    hidden = combine(hidden ?? 0, value)
                }
            }
            if let hidden { text.sample(hidden, []) }
        }
        text.begin(
            "holdfast_quota_used_percent", .gauge,
            "Part of its quota that a prefix uses, of keys or of bytes, whichever is more.")
        samples(\.usedPercent, hidden: max)
        text.begin(
            "holdfast_quota_rejections_total", .counter,
            "Writes and watchers of this member's clients that the quota of a prefix or a user has rejected.")
        samples({ $0.rejected }, hidden: +)
    }

    private func write(_ leases: LeaseTable, _ text: inout MetricsText) {
        text.single("holdfast_leases", .gauge, "Active leases.", leases.count)
        text.single("etcd_debugging_lease_granted_total", .counter, "Leases granted.", leases.counts.granted)
        text.single("etcd_debugging_lease_revoked_total", .counter, "Leases revoked.", leases.counts.revoked)
        text.single("etcd_debugging_lease_renewed_total", .counter, "Lease renewals.", leases.counts.renewed)
        text.single(
            "etcd_debugging_server_lease_expired_total", .counter, "Leases expired.", leases.counts.expired)
    }

    private func write(_ view: StoreView, _ counts: OperationCounts, _ text: inout MetricsText) {
        let bytes = host.quota.reportedBytes(of: view)
        text.single("etcd_mvcc_db_total_size_in_bytes", .gauge, "Store size in bytes, old revisions included.", bytes)
        // Dashboards for etcd before 3.5 use this name.
        text.single(
            "etcd_debugging_mvcc_db_total_size_in_bytes", .gauge, "Store size in bytes, old revisions included.", bytes)
        // The same value: the store reserves no space for later use, so there is no fragmentation.
        text.single(
            "etcd_mvcc_db_total_size_in_use_in_bytes", .gauge, "Store size in bytes, old revisions included.", bytes)
        text.single(
            "holdfast_store_live_bytes", .gauge, "Size of current keys and values in bytes, without old revisions.",
            view.liveBytes)
        text.single("etcd_mvcc_put_total", .counter, "Puts applied.", counts.puts)
        text.single("etcd_mvcc_delete_total", .counter, "Delete requests applied.", counts.deletes)
        text.single(
            "etcd_mvcc_txn_total", .counter, "Transactions executed, read-only ones included.",
            counts.transactions &+ host.metrics.readTransactions)
        text.single("etcd_mvcc_range_total", .counter, "Range requests executed.", counts.ranges &+ host.metrics.ranges)
        text.single("etcd_debugging_mvcc_keys_total", .gauge, "Number of current keys.", view.keyCount)
        text.single(
            "etcd_debugging_mvcc_current_revision", .gauge, "Current revision of the store.", view.revision.number)
        text.single(
            "etcd_debugging_mvcc_compact_revision", .gauge, "Revision of the last compaction.",
            view.compacted.number)
    }

    private func writePeers(_ text: inout MetricsText) {
        let peers = links.peers
        let counters = peers.map { ($0, links.counters(of: $0)) }
        text.begin("etcd_network_peer_sent_bytes_total", .counter, "Bytes sent to each peer.")
        for (peer, counter) in counters { text.sample(counter.bytesSent, [.to(peer)]) }
        text.begin("etcd_network_peer_received_bytes_total", .counter, "Bytes received from each peer.")
        for (peer, counter) in counters { text.sample(counter.bytesReceived, [.from(peer)]) }
        text.begin(
            "etcd_network_peer_sent_failures_total", .counter,
            "Messages to each peer that could not be sent, and failed connection attempts.")
        for (peer, counter) in counters {
            text.sample(
                counter.framesDroppedFull &+ counter.framesDroppedUnlinked &+ counter.failures, [.to(peer)])
        }
        let local = String(id.rawValue, radix: 16)
        func ends(_ peer: MemberID) -> [MetricsText.Label] {
            [.init("Local", local), .init("Remote", String(peer.rawValue, radix: 16))]
        }
        text.begin("etcd_network_active_peers", .gauge, "1 if this member is connected to the peer, otherwise 0.")
        for peer in peers { text.sample(links.isLinked(to: peer) ? 1 : 0, ends(peer)) }
        text.begin(
            "etcd_network_disconnected_peers_total", .counter, "Connections to each peer that were closed or lost.")
        for (peer, counter) in counters {
            text.sample(counter.links - min(counter.links, links.isLinked(to: peer) ? 1 : 0), ends(peer))
        }
        text.begin(
            "holdfast_peer_rejections_total", .counter,
            "Connections of peers that this member rejected, by reason.")
        for (peer, counter) in counters {
            for (rejection, count) in counter.rejections.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
                text.sample(count, [.from(peer), .init("reason", rejection.label)])
            }
        }
        metrics.probes.write(&text)
    }

    private func writeWatches(_ text: inout MetricsText) {
        let watchers = host.watchers.watcherCount
        let (behind, lag) = host.watchers.lag(on: host.node.state.view)
        text.single(
            "etcd_debugging_mvcc_watch_stream_total", .gauge, "Open watch streams.",
            host.watchers.streamCount)
        text.single("etcd_debugging_mvcc_watcher_total", .gauge, "Active watchers.", watchers)
        text.single(
            "etcd_debugging_mvcc_slow_watcher_total", .gauge, "Watchers that are still reading old revisions.", behind)
        text.single("holdfast_watchers", .gauge, "Active watchers.", watchers)
        text.single(
            "holdfast_watchers_synced", .gauge, "Watchers that receive events as they happen.", watchers - behind)
        text.single("holdfast_watchers_behind", .gauge, "Watchers that are still reading old revisions.", behind)
        text.single(
            "holdfast_watch_lag_revisions", .gauge, "Revisions that the slowest watcher has not received yet.",
            lag)
        host.watchMetrics.write(&text)
    }

    private func writeProcess(_ text: inout MetricsText) {
        if let statistics = try? ProcessStatistics(pid: ThisProcess.id) {
            text.single(
                "process_resident_memory_bytes", .gauge, "Resident memory size in bytes.", statistics.residentBytes)
            text.begin("process_cpu_seconds_total", .counter, "User and system CPU time in seconds.")
            text.sample(nanoseconds: statistics.processorNanoseconds)
            text.begin(
                "process_start_time_seconds", .gauge, "Start time of the process in seconds since the Unix epoch.")
            text.sample(nanoseconds: member.metrics.processStart(statistics))
        }
        if let items = try? Directory.open("/proc/self/fd").items() {
            text.single("os_fd_used", .gauge, "Open file descriptors.", items.count)
            text.single("process_open_fds", .gauge, "Open file descriptors.", items.count)
        }
        if let limit = try? ThisProcess.raiseDescriptorLimit() {
            text.single("os_fd_limit", .gauge, "Maximum number of open file descriptors.", limit)
            text.single("process_max_fds", .gauge, "Maximum number of open file descriptors.", limit)
        }
    }
}
