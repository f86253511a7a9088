internal import EtcdAPI
internal import HTTP1
internal import HoldfastAPI
internal import LinuxSystem
internal import Observability
internal import Raft
internal import Replica
internal import Services

/// Counters that a member updates as things happen. All other metrics are computed on request.
struct MemberMetrics {
    var calls = CallMetrics(AnyMethod.all)
    var leaders = LeaderMetrics()
    var health = HealthMetrics()
    var probes = PeerProbes()
    var timeliness = TimelinessMetrics()
    private(set) var snapshots = SnapshotMetrics()
    private(set) var directory = DirectoryMetrics()
    /// Damaged files that were found while the member ran, and those that were replaced.
    var damageFound: UInt64 = 0
    var damageRepaired: UInt64 = 0
    /// Bytes on gRPC connections, framing included.
    var clientBytesReceived: UInt64 = 0
    var clientBytesSent: UInt64 = 0

    /// Nanoseconds since 1970. Computed once, so that it does not change when the clock is set.
    private var startedAt: UInt64?

    mutating func processStart(_ process: ProcessStatistics) -> UInt64 {
        let (now, running) = (Clocks.realtime(), Clocks.boottime() - min(process.startedAt, Clocks.boottime()))
        let start = startedAt ?? now - min(running, now)
        startedAt = start
        return start
    }

    /// `time` is a reading of the monotonic clock.
    mutating func note(_ event: ReplicaEvent, at time: UInt64) {
        snapshots.note(event, at: time)
        directory.note(event)
    }
}

/// How many changes of leader this member has seen.
struct LeaderMetrics {
    private(set) var changes: UInt64 = 0
    private var current: MemberID?

    /// As in etcd, it is also a change if the same member becomes the leader again after a time without a leader.
    mutating func note(_ leader: MemberID?) {
        if let leader, leader != current { changes &+= 1 }
        current = leader
    }
}

/// How long it took to write this member's snapshots. That is done in the background.
struct SnapshotMetrics {
    /// With etcd's buckets.
    private var durations = Histogram(doublingFrom: 1_000_000, count: 14)
    private var startedAt: UInt64?

    /// `time` is a reading of the monotonic clock.
    mutating func note(_ event: ReplicaEvent, at time: UInt64) {
        if case .snapshotStarted = event { startedAt = time }
        guard case .snapshotTaken = event, let start = startedAt else { return }
        startedAt = nil
        durations.observe(time - min(start, time))
    }

    func write(_ text: inout MetricsText) {
        text.begin(
            "etcd_debugging_snap_save_total_duration_seconds", .histogram, "Time to write a snapshot, in seconds.")
        text.sample(durations)
    }
}

/// How often this member was late: with applying committed entries, and with its heartbeats as the leader.
/// Both indicate a busy machine or a slow disk.
struct TimelinessMetrics {
    private(set) var slowApplies: UInt64 = 0
    private(set) var lateHeartbeats: UInt64 = 0
    /// Since when there have been committed entries that are not applied.
    private var behindSince: UInt64?
    private var ticked: UInt64?

    /// The default of etcd's `--warning-apply-duration`.
    static let slowApplyNanoseconds: UInt64 = 100_000_000

    /// A step of the replica, from `began` to `ended` on the monotonic clock. An entry that takes long is applied in slices, over several steps.
    mutating func stepped(from began: UInt64, to ended: UInt64, hasApplied: Bool, isBehind: Bool) {
        guard hasApplied || isBehind else { return }
        let since = behindSince ?? began
        guard !isBehind else { return behindSince = since }
        behindSince = nil
        if ended > since, ended - since > Self.slowApplyNanoseconds { slowApplies &+= 1 }
    }

    /// A tick. `followers` is the number of other members if this member is the leader, otherwise 0.
    /// As in etcd, a heartbeat is late when twice its interval has passed since the last one.
    mutating func ticked(at now: UInt64, heartbeatNanoseconds: UInt64, followers: Int) {
        if let last = ticked, now > last, now - last > heartbeatNanoseconds { lateHeartbeats &+= UInt64(followers) }
        ticked = followers > 0 ? now : nil
    }

    func write(_ text: inout MetricsText) {
        text.single(
            "etcd_server_slow_apply_total", .counter,
            "How often committed entries waited more than 100 ms to be applied.", slowApplies)
        text.single(
            "etcd_server_heartbeat_send_failures_total", .counter,
            "Heartbeats that this member sent more than one heartbeat interval late as the leader.", lateHeartbeats)
    }
}

/// Counts the results of health requests.
struct HealthMetrics {
    private var successes: UInt64 = 0
    private var failures: UInt64 = 0
    private var checks: [Check: Tally] = [:]

    private struct Check: Hashable, Comparable {
        var type: String
        var name: String

        static func < (a: Check, b: Check) -> Bool { (a.type, a.name) < (b.type, b.name) }
    }

    private struct Tally {
        var isGood = false
        var good: UInt64 = 0
        var bad: UInt64 = 0
    }

    mutating func note(_ request: HTTP1Request, _ status: Int, _ facts: HealthFacts) {
        if request.path == "/health" {
            if status == 200 { successes &+= 1 } else if status == 503 { failures &+= 1 }
        }
        guard status == 200 || status == 503 else { return }
        for check in HealthEndpoints.checks(of: request) {
            let key = Check(type: String(request.path.dropFirst().prefix { $0 != "/" }), name: check.rawValue)
            let isGood = check.failure(facts) == nil
            checks[key, default: Tally()].isGood = isGood
            if isGood { checks[key]?.good &+= 1 } else { checks[key]?.bad &+= 1 }
        }
    }

    func write(_ text: inout MetricsText) {
        text.single("etcd_server_health_success", .counter, "Number of successful /health requests.", successes)
        text.single("etcd_server_health_failures", .counter, "Number of failed /health requests.", failures)
        text.begin("etcd_server_healthcheck", .gauge, "Last result of each health check: 1 passed, 0 failed.")
        for (check, tally) in checks.sorted(by: { $0.key < $1.key }) {
            text.sample(tally.isGood ? 1 : 0, [.init("type", check.type), .init("name", check.name)])
        }
        text.begin("etcd_server_healthchecks_total", .counter, "Number of health checks, by result.")
        for (check, tally) in checks.sorted(by: { $0.key < $1.key }) {
            for (status, count) in [("success", tally.good), ("error", tally.bad)] {
                text.sample(
                    count, [.init("type", check.type), .init("name", check.name), .init("status", status)])
            }
        }
    }
}
