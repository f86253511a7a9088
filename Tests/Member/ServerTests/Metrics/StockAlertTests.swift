import EtcdAPI
import GRPC
import Observability
import Raft
import Replica
import TestKit
import Testing
import TimeTestKit

@testable import LocalCluster
@testable import Server
@testable import MemberDisk

/// The conditions of the 13 alerts in etcd's monitoring mixin, as far as a single process can cause them.
///
/// Not included: `InsufficientMembers` and the half of `MembersDown` that checks whether a member can be scraped, because Prometheus itself evaluates
/// them, and `DatabaseQuotaLowSpace`, which needs a quota.
@Suite("Alerts that come with etcd's dashboards", .ownThread, .ownTime(.seconds(600))) struct StockAlertTests {
    @Test(
        "NoLeader, MembersDown, HighNumberOfFailedGRPCRequests, GRPCRequestsSlow, HighNumberOfFailedProposals: a member alone"
    )
    func alone() throws {
        try ServedMember.with(others: 2) { member in
            var caller = try Caller(member.address)
            let put = PutRequest(key: [0x6B])
            // The timeout must not run while the connection is established.
            _ = try caller.end(of: caller.begin(.status, StatusRequest()))
            let call = try caller.begin(.kvPut, put, timeoutNanoseconds: 2_000_000_000)
            #expect(try caller.end(of: call).status?.code != .ok)
            let deadline = Deadline(after: .testTimeout)
            var seen = try ScrapedMetrics(member.address)
            let counters = ["etcd_server_proposals_failed_total", "etcd_network_peer_sent_failures_total"]
            while counters.contains(where: { seen.sum($0) == 0 }), !deadline.hasPassed {
                seen = try ScrapedMetrics(member.address)
            }
            expectEqual(seen.sum("etcd_server_has_leader"), 0)
            #expect(seen.sum("etcd_network_peer_sent_failures_total", "To=") > 0)
            expectEqual(seen.sum("etcd_server_proposals_failed_total"), 1)
            let failed = ["Unavailable", "DeadlineExceeded", "Canceled"].map {
                seen.sum("grpc_server_handled_total", "\"\($0)\"", #""Put""#)
            }
            expectEqual(failed.reduce(0, +), 1)
            let bucket = "grpc_server_handling_seconds_bucket"
            expectTrue(
                seen.sum(bucket, #""Put""#, #"le="0.1""#) == 0 && seen.sum(bucket, #""Put""#, #"le="+Inf""#) == 1)
        }
    }

    @Test("HighNumberOfLeaderChanges: each election is one, and so is the same leader after none")
    func leaders() {
        var metrics = LeaderMetrics()
        let (one, two) = (MemberID(1), MemberID(2))
        for leader in [nil, one, one, nil, one, two, nil] { metrics.note(leader) }
        expectEqual(metrics.changes, 3)
    }

    @Test("ExcessiveDatabaseGrowth: a key that is written over and over. Old versions that are kept are no fragments")
    func growth() throws {
        try ServedMember.with { member in
            let client = UnaryClient(address: member.address)
            let before = try ScrapedMetrics(member.address).sum("etcd_mvcc_db_total_size_in_bytes")
            let put = PutRequest(key: [0x6B], value: [UInt8](repeating: 1, count: 10_000))
            for _ in 0..<10 { _ = try client.put(put, timeout: .testTimeout) }
            let seen = try ScrapedMetrics(member.address)
            let total = seen.sum("etcd_mvcc_db_total_size_in_bytes")
            #expect(total >= before + 100_000)
            expectEqual(seen.sum("etcd_mvcc_db_total_size_in_use_in_bytes"), total)
            #expect(seen.sum("holdfast_store_live_bytes") < total / 2)
            let status: StatusResponse = try client.call(.status, StatusRequest(), timeout: .testTimeout)
            expectTrue(status.dbSize == Int64(total) && status.dbSizeInUse == status.dbSize)
        }
    }

    @Test("MemberCommunicationSlow: a response of another member that takes long")
    func communication() throws {
        var probes = PeerProbes()
        let peer = MemberID(7)
        let slow = respond(to: probes.ask(peer, monotonic: 1_000), realtime: 5_000_000_000)
        slow.withUnsafeBytes {
            probes.responded($0, by: peer, monotonic: 200_001_000, realtime: 3_000_000_000)
            // A duplicate response is ignored.
            probes.responded($0, by: peer, monotonic: 900_001_000, realtime: 3_000_000_000)
        }
        var text = MetricsText()
        probes.write(&text)
        let reported = try ScrapedMetrics(text: String(decoding: text.bytes, as: UTF8.self))
        let name = "etcd_network_peer_round_trip_time_seconds"
        expectEqual(reported.sum("\(name)_bucket", #"To="7""#, #"le="0.1024""#), 0)
        expectEqual(reported.sum("\(name)_count", #"To="7""#), 1)
        expectEqual(reported.sum("holdfast_peer_clock_offset_seconds", #"To="7""#), 2.1)
    }

    private func respond(to probe: [UInt8], realtime: UInt64) -> [UInt8] {
        probe.withUnsafeBytes { PeerProbes.respond(to: $0, realtime: realtime) } ?? []
    }

    @Test("unrequested and malformed responses are dropped")
    func forgedResponses() throws {
        var probes = PeerProbes()
        let (peer, stranger) = (MemberID(1), MemberID(2))
        let probe = probes.ask(peer, monotonic: 50)
        expectTrue(respond(to: Array(probe.dropLast()), realtime: 0).isEmpty)
        let good = respond(to: probe, realtime: .max)
        for (bytes, sender, time) in [
            (Array(good.dropLast()), peer, UInt64(60)), (good, stranger, 60), (good, peer, 49),
            ([0] + good.dropLast(), peer, 60),
        ] {
            bytes.withUnsafeBytes { probes.responded($0, by: sender, monotonic: time, realtime: 0) }
        }
        good.withUnsafeBytes { probes.responded($0, by: peer, monotonic: 60, realtime: 0) }
        var text = MetricsText()
        probes.write(&text)
        let reported = try ScrapedMetrics(text: String(decoding: text.bytes, as: UTF8.self))
        expectEqual(reported.sum("etcd_network_peer_round_trip_time_seconds_count"), 1)
    }

    @Test(
        "HighFsyncDurations and HighCommitDurations: a flush that takes half a second, after as long a wait for the disk"
    )
    func flushes() throws {
        var times = LogTimes()
        times.wrote(4_096, from: 590_000_000, to: 600_000_000)
        times.flushed(from: 600_000_000, to: 1_200_000_000, handedOverAt: 100_000_000)
        var text = MetricsText()
        times.write(&text)
        let reported = try ScrapedMetrics(text: String(decoding: text.bytes, as: UTF8.self))
        for (name, below, above) in [
            ("etcd_disk_wal_write_duration_seconds", "0.008", "0.016"),
            ("etcd_disk_wal_fsync_duration_seconds", "0.512", "1.024"),
            ("etcd_disk_backend_commit_duration_seconds", "1.024", "2.048"),
        ] {
            expectEqual(reported.samples["\(name)_bucket{le=\"\(below)\"}"], 0, "\(name)")
            expectEqual(reported.samples["\(name)_bucket{le=\"\(above)\"}"], 1, "\(name)")
        }
        expectEqual(reported.sum("etcd_disk_wal_write_bytes_total"), 4_096)
    }

    @Test("a snapshot is timed from its start until it is taken")
    func snapshots() throws {
        let metadata = SnapshotMetadata(
            index: LogIndex(5), term: Term(1), stamp: .zero, configuration: Configuration(voters: [MemberID(1)]))
        var metrics = SnapshotMetrics()
        metrics.note(.snapshotTaken(metadata, bytes: 1), at: 1)
        metrics.note(.snapshotStarted(metadata), at: 1_000_000_000)
        metrics.note(.diskRecovered, at: 1_100_000_000)
        metrics.note(.snapshotTaken(metadata, bytes: 1), at: 1_300_000_000)
        var text = MetricsText()
        metrics.write(&text)
        let reported = try ScrapedMetrics(text: String(decoding: text.bytes, as: UTF8.self))
        let name = "etcd_debugging_snap_save_total_duration_seconds"
        expectTrue(reported.sum("\(name)_count") == 1 && reported.sum("\(name)_sum") == 0.3)
        expectEqual(reported.samples["\(name)_bucket{le=\"0.256\"}"], 0)
    }

    @Test("slow applies are counted once however many steps they take, late heartbeats once for each other member")
    func lateness() {
        var metrics = TimelinessMetrics()
        func ms(_ milliseconds: UInt64) -> UInt64 { milliseconds * 1_000_000 }
        metrics.stepped(from: ms(0), to: ms(90), hasApplied: true, isBehind: false)
        metrics.stepped(from: ms(100), to: ms(500), hasApplied: false, isBehind: false)
        expectEqual(metrics.slowApplies, 0, "a step that applies nothing is no slow apply")
        metrics.stepped(from: ms(1_000), to: ms(1_101), hasApplied: true, isBehind: false)
        expectEqual(metrics.slowApplies, 1)
        for part in UInt64(0)..<9 {
            metrics.stepped(from: ms(2_000 + 20 * part), to: ms(2_010 + 20 * part), hasApplied: false, isBehind: true)
        }
        expectEqual(metrics.slowApplies, 1)
        metrics.stepped(from: ms(2_180), to: ms(2_190), hasApplied: true, isBehind: false)
        expectEqual(metrics.slowApplies, 2)

        func tick(_ milliseconds: UInt64, followers: Int) {
            metrics.ticked(at: ms(milliseconds), heartbeatNanoseconds: ms(100), followers: followers)
        }
        for time: UInt64 in [0, 10, 110, 500] { tick(time, followers: 0) }
        expectEqual(metrics.lateHeartbeats, 0, "who does not lead sends none")
        for time: UInt64 in [900, 910, 1_010] { tick(time, followers: 2) }
        expectEqual(metrics.lateHeartbeats, 0)
        tick(1_111, followers: 2)
        expectEqual(metrics.lateHeartbeats, 2)
    }
}
