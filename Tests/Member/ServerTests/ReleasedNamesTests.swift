import EtcdAPI
import Foundation
import HoldfastAPI
import Testing
import TimeTestKit

@testable import Server
@testable import ServerConfiguration

/// The names that configurations, scripts and dashboards for the first released commit, 0b02eb4, use must still exist. Never remove a name.
@Suite("Names of the first release", .ownThread, .ownTime(.seconds(600))) struct ReleasedNamesTests {
    private static let flags = """
        advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention
        backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost
        bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-auth compact-hash-check-time
        compaction-batch-limit compaction-sleep-interval config-file corrupt-check-time cors data-dir debug
        disable-log-sampling discovery discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints
        discovery-fallback discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time
        discovery-keepalive-timeout discovery-key discovery-password discovery-proxy discovery-request-timeout
        discovery-srv discovery-srv-name discovery-token discovery-user distributed-tracing-address
        distributed-tracing-instance-id distributed-tracing-sampling-rate distributed-tracing-service-name
        downgrade-check-time election-timeout enable-distributed-tracing enable-grpc-gateway enable-log-rotation
        enable-pprof enable-v2 experimental-backend-bbolt-freelist-type
        experimental-bootstrap-defrag-threshold-megabytes experimental-compact-hash-check-enabled
        experimental-compact-hash-check-time experimental-compaction-batch-limit
        experimental-compaction-sleep-interval experimental-corrupt-check-time
        experimental-distributed-tracing-address experimental-distributed-tracing-instance-id
        experimental-distributed-tracing-sampling-rate experimental-distributed-tracing-service-name
        experimental-downgrade-check-time experimental-enable-distributed-tracing
        experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist experimental-enable-v2v3
        experimental-initial-corrupt-check experimental-max-learners experimental-memory-mlock
        experimental-set-member-localaddr experimental-snapshot-catchup-entries
        experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer
        experimental-wait-cluster-ready-timeout experimental-warning-apply-duration
        experimental-warning-unary-request-duration experimental-watch-progress-notify-interval feature-gates
        force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval
        host-whitelist initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
        initial-election-tick-advance key-file leader-lease-reads lease-min-ttl listen-client-http-urls
        listen-client-urls listen-metrics-urls listen-peer-urls log-format log-level log-outputs log-package-levels
        log-rotation-config-json log-verify-interval logger max-concurrent-streams max-learners max-request-bytes
        max-snapshots max-txn-ops max-wals memory-mlock metrics name peer-cert-file peer-client-cert-auth
        peer-key-file peer-trusted-ca-file pre-vote proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout
        proxy-refresh-interval proxy-write-timeout quota-backend-bytes quota-compaction raft-read-timeout
        raft-write-timeout self-signed-cert-validity snapshot-catchup-entries snapshot-count socket-reuse-address
        socket-reuse-port strict-reconfig-check tls-max-version tls-min-version trusted-ca-file unsafe-no-fsync
        v2-deprecation wal-dir warning-apply-duration warning-unary-request-duration watch-progress-notify-interval
        """

    private static let metrics = """
        etcd_cluster_version etcd_debugging_lease_granted_total etcd_debugging_lease_renewed_total
        etcd_debugging_lease_revoked_total etcd_debugging_mvcc_compact_revision etcd_debugging_mvcc_current_revision
        etcd_debugging_mvcc_events_total etcd_debugging_mvcc_keys_total etcd_debugging_mvcc_slow_watcher_total
        etcd_debugging_mvcc_watch_stream_total etcd_debugging_mvcc_watcher_total
        etcd_debugging_server_lease_expired_total etcd_disk_wal_fsync_duration_seconds
        etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes etcd_mvcc_delete_total
        etcd_mvcc_put_total etcd_mvcc_range_total etcd_mvcc_txn_total etcd_network_client_grpc_received_bytes_total
        etcd_network_client_grpc_sent_bytes_total etcd_network_peer_received_bytes_total
        etcd_network_peer_round_trip_time_seconds etcd_network_peer_sent_bytes_total
        etcd_network_peer_sent_failures_total etcd_server_has_leader etcd_server_health_failures
        etcd_server_health_success etcd_server_healthcheck etcd_server_healthchecks_total etcd_server_id
        etcd_server_is_leader etcd_server_is_learner etcd_server_leader_changes_seen_total
        etcd_server_proposals_applied_total etcd_server_proposals_committed_total etcd_server_proposals_failed_total
        etcd_server_proposals_pending etcd_server_quota_backend_bytes etcd_server_version grpc_server_handled_total
        grpc_server_handling_seconds grpc_server_msg_received_total grpc_server_msg_sent_total
        grpc_server_started_total holdfast_alarms holdfast_disk_damage_found_total holdfast_disk_damage_mended_total
        holdfast_disk_verified_bytes_total holdfast_leader_lease holdfast_leases holdfast_peer_clock_offset_seconds
        holdfast_version holdfast_watch_cancels_total holdfast_watch_lag_revisions holdfast_watchers
        holdfast_watchers_behind holdfast_watchers_synced os_fd_limit os_fd_used process_cpu_seconds_total
        process_max_fds process_open_fds process_resident_memory_bytes
        """

    private static let logFields = """
        because bytes call client_urls cluster differs directory file first first_lost_index has_through hash id
        incarnation index is key last last_index last_term leader level majority member missing ms note offset
        old_cluster old_files old_revision others_before peer peer_urls promised_through quota revision role signal
        snapshot term through torn_tail urls what
        """

    private static let routes = """
        /v3/kv/range /v3/kv/put /v3/kv/deleterange /v3/kv/txn /v3/kv/compaction /v3/watch /v3/lease/grant
        /v3/lease/revoke /v3/kv/lease/revoke /v3/lease/keepalive /v3/lease/timetolive /v3/kv/lease/timetolive
        /v3/lease/leases /v3/kv/lease/leases /v3/cluster/member/add /v3/cluster/member/remove
        /v3/cluster/member/update /v3/cluster/member/list /v3/cluster/member/promote /v3/maintenance/alarm
        /v3/maintenance/status /v3/maintenance/defragment /v3/maintenance/hash /v3/maintenance/hashkv
        /v3/maintenance/snapshot /v3/maintenance/downgrade /v3/auth/enable /v3/auth/disable /v3/auth/status
        /v3/auth/authenticate /v3/auth/user/add /v3/auth/user/get /v3/auth/user/list /v3/auth/user/delete
        /v3/auth/user/changepw /v3/auth/user/grant /v3/auth/user/revoke /v3/auth/role/add /v3/auth/role/get
        /v3/auth/role/list /v3/auth/role/delete /v3/auth/role/grant /v3/auth/role/revoke /v3/lock/lock
        /v3/lock/unlock /v3/election/campaign /v3/election/proclaim /v3/election/leader /v3/election/observe
        /v3/election/resign /holdfast/v1/operations/open /holdfast/v1/operations/close
        /holdfast/v1/operations/outcome /holdfast/v1/operations/time /holdfast/v1/fences/check
        /holdfast/v1/fences/advance /holdfast/v1/locks/acquire /holdfast/v1/locks/wait /holdfast/v1/locks/release
        /holdfast/v1/locks/describe /holdfast/v1/topics/configure /holdfast/v1/topics/publish
        /holdfast/v1/topics/subscribe /holdfast/v1/topics/commit /holdfast/v1/topics/describe
        /holdfast/v1/topics/delete /holdfast/v1/unique/change /holdfast/v1/unique/find /holdfast/v1/unique/list
        /holdfast/v1/unique/define /holdfast/v1/unique/allocate /holdfast/v1/unique/namespaces
        /holdfast/v1/partitions/configure /holdfast/v1/partitions/join /holdfast/v1/partitions/release
        /holdfast/v1/partitions/decide /holdfast/v1/partitions/remove /holdfast/v1/partitions/table
        /holdfast/v1/partitions/plan /holdfast/v1/partitions/find
        """

    private func words(_ text: String) -> [String] { text.split(whereSeparator: \.isWhitespace).map(String.init) }

    @Test("every flag is known") func flags() {
        #expect(words(Self.flags).filter { FlagTable.rule(named: $0) == nil } == [])
    }

    @Test("every metric is there") func metrics() throws {
        try ServedMember.with { member in
            let seen = try ScrapedMetrics(member.address)
            #expect(words(Self.metrics).filter { seen.kinds[$0] == nil } == [])
        }
    }

    @Test("every route of the JSON gateway leads to a method") func routes() {
        let now = Set(AnyMethod.all.flatMap(\.jsonPaths))
        #expect(words(Self.routes).filter { !now.contains($0) } == [])
    }

    /// Tools parse the fields of log lines. The texts may change.
    @Test("every field of log lines is still written") func logFields() throws {
        let root = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        var code = ""
        for module in ["Server", "Services", "PeerTransport"] {
            let folder = root.appending(path: "Sources/Member/\(module)")
            let files = try FileManager.default.subpathsOfDirectory(atPath: folder.path).filter {
                $0.hasSuffix(".swift")
            }
            for file in files { code += try String(contentsOf: folder.appending(path: file), encoding: .utf8) }
        }
        #expect(words(Self.logFields).filter { code.range(of: "\"\($0)\":") == nil } == [])
    }
}
