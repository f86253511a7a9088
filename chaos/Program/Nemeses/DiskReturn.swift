internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// Resets a member's disk to an earlier copy, as when a virtual machine is reset to a snapshot.
///
///     copied ─► growing ─► killed ─► sparing ─► returned ─► catching up ─► done
///
/// Members remember in memory what the others have acknowledged. If such a member ends at the wrong moment, data that only the reset member had is
/// lost. So the disk is reset only when all others have applied the entries that it loses.
///
/// If no other fault can stop a member, another member may be down until the disk has been reset. Without protection, these two could then form a
/// majority that lacks acknowledged writes.
final class DiskReturn: OperatorAction {
    private enum State {
        /// The member continues after the copy was made.
        case growing(pid: Int32?, applied: UInt64)
        /// The other members must receive the entries that this member will lose. Until they agree on a leader, the required index is unknown.
        case sparing(since: UInt64, agreedAt: UInt64?)
        case catchingUp(since: UInt64, needed: UInt64, logStart: Int)
    }

    /// The time limit in nanoseconds for the member to continue after the copy, and the number of entries that it must apply in this time.
    private static let growthTimeout: UInt64 = 10_000_000_000
    private static let growth: UInt64 = 20
    /// The time limit in nanoseconds for the others to agree on a leader and apply all entries.
    private static let sparingTimeout: UInt64 = 15_000_000_000
    /// The time limit in nanoseconds for the member to catch up, including delays by other faults.
    private static let timeLimit: UInt64 = 60_000_000_000

    private let member: Int
    private let isWhole: Bool
    private let isReported: Bool
    /// Another member that is down in the meantime.
    private let absent: Int?
    private let cluster: ChaosCluster
    private let monitor: ClusterMonitor
    private let path: String
    private let earlier: EarlierDisk
    private let started = Clocks.monotonic()
    private var state: State

    /// - Parameters:
    ///   - whole: whether to reset all files, or only the last log segment if possible.
    ///   - isReported: whether the member must report that its disk was reset.
    ///   - absent: another member, which is down until the disk has been reset.
    init(
        _ member: Int, whole: Bool, isReported: Bool, absent: Int?, _ cluster: ChaosCluster, _ monitor: ClusterMonitor
    ) throws(SystemError) {
        self.member = member
        isWhole = whole
        self.isReported = isReported
        self.absent = absent
        self.cluster = cluster
        self.monitor = monitor
        path = cluster.copyPath(of: member)
        if let absent { try cluster.kill(absent) }
        try cluster.copyData(of: member, to: path)
        earlier = EarlierDisk(try DataDirectory(path).contents())
        state = .growing(pid: cluster.pid(of: member), applied: monitor.committed)
    }

    func tick() throws(SystemError) -> OperatorActionProgress {
        let now = Clocks.monotonic()
        switch state {
        case .growing(let pid, let applied):
            // The member was restarted in the meantime. The others know the later start and would reject the copy.
            guard pid != nil, cluster.pid(of: member) == pid else {
                return try give("another fault restarted m\(member)")
            }
            guard monitor.applied(by: member) >= applied + Self.growth else {
                return now - started < Self.growthTimeout ? .going : try give("m\(member) applied no further entries")
            }
            try cluster.kill(member)
            guard absent == nil else { return try putBack(now) }
            state = .sparing(since: now, agreedAt: nil)
        case .sparing(let since, let agreedAt):
            guard now - since < Self.sparingTimeout else {
                try cluster.start(member)
                return try give("the other members did not get all entries of m\(member) in time")
            }
            guard cluster.pid(of: member) == nil else { return try give("another fault started m\(member)") }
            let others = cluster.present.map(\.number).filter { $0 != member }
            guard cluster.running == Set(others), monitor.isAgreed(memberCount: others.count, since: since) else {
                return .going
            }
            // A leader knows the commit index only after it has committed an entry of its own term. This entry comes after all earlier committed
            // ones.
            let committed = agreedAt ?? monitor.committed
            state = .sparing(since: since, agreedAt: committed)
            guard others.allSatisfy({ monitor.applied(by: $0) > committed }) else { return .going }
            return try putBack(now)
        case .catchingUp(let since, let needed, let logStart):
            guard monitor.isAgreed(memberCount: cluster.present.count, since: since),
                monitor.applied(by: member) >= needed
            else {
                guard now - since > Self.timeLimit else { return .going }
                cluster.remark("m\(member) did not catch up after an earlier copy of its disk was restored")
                return .done
            }
            if isReported, !MemberLogSummary(try cluster.log(of: member, from: logStart)).isRepairing {
                cluster.remark("m\(member) did not log that an earlier copy of its disk was restored")
            }
            try forgetCopy()
            return .done
        }
        return .going
    }

    private func putBack(_ now: UInt64) throws(SystemError) -> OperatorActionProgress {
        let directory = try DataDirectory(cluster.dataPath(of: member))
        try directory.takeBack(earlier.files(whole: isWhole, in: try directory.contents()), from: path)
        let logStart = try cluster.logSize(of: member)
        try cluster.start(member)
        if let absent { try cluster.start(absent) }
        state = .catchingUp(since: now, needed: monitor.committed, logStart: logStart)
        return .going
    }

    private func give(_ reason: String) throws(SystemError) -> OperatorActionProgress {
        if let absent, cluster.pid(of: absent) == nil { try cluster.start(absent) }
        try forgetCopy()
        return .failed(reason)
    }

    private func forgetCopy() throws(SystemError) { try DataDirectory(path).suffer(.emptied(names: 0)) }
}
