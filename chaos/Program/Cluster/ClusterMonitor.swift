internal import EtcdAPI
internal import LinuxSystem
internal import LocalCluster
internal import Synchronization

/// Monitors which members respond and which one is the leader, with one thread per member.
final class ClusterMonitor {
    private struct Sight {
        var at: UInt64
        var memberID: UInt64
        var leaderID: UInt64
        var term: UInt64
        var committed: UInt64
        var applied: UInt64
        var version: String
    }

    private final class Shared: Sendable {
        struct State {
            var sights: [Int: Sight] = [:]
            var isStopped = false
        }

        let state = Mutex(State())
    }

    private static let pause = Duration.milliseconds(100)
    private static let timeout = Duration.milliseconds(400)
    /// Older reports are ignored. In nanoseconds.
    private static let freshness: UInt64 = 700_000_000

    private let shared = Shared()
    private var workers: [Worker] = []

    init(_ layout: ClusterLayout) throws(SystemError) {
        for member in layout.members {
            let shared = shared
            workers.append(
                try Worker("look m\(member.number)") {
                    let client = UnaryClient(address: member.clientAddress)
                    while !shared.state.withLock({ $0.isStopped }) {
                        let status = try? client.status(timeout: Self.timeout)
                        let sight = status.map {
                            Sight(
                                at: Clocks.monotonic(), memberID: $0.header?.memberID ?? 0, leaderID: $0.leader,
                                term: $0.raftTerm, committed: $0.raftIndex, applied: $0.raftAppliedIndex,
                                version: $0.version)
                        }
                        shared.state.withLock { $0.sights[member.number] = sight }
                        Clocks.sleep(Self.pause)
                    }
                })
        }
    }

    /// The version of etcd that a member reports.
    var version: String? { fresh.values.first?.version }

    /// Returns the reported leader with the highest term, if it is one of these members.
    func leader(among members: Set<Int>) -> Int? {
        let sights = fresh.filter { members.contains($0.key) }
        guard let latest = sights.values.filter({ $0.leaderID != 0 }).max(by: { $0.term < $1.term }) else { return nil }
        return sights.first { $0.value.memberID == latest.leaderID }?.key
    }

    /// Returns the member ID in the cluster; nil while the member does not respond.
    func identity(of member: Int) -> UInt64? { fresh[member]?.memberID }

    /// Whether `memberCount` members respond and follow one leader in one term.
    ///
    /// - Parameter since: ignores responses from before this time on the monotonic clock.
    func isAgreed(memberCount: Int, since: UInt64 = 0) -> Bool {
        let sights = fresh.values.filter { $0.at >= since }
        guard sights.count == memberCount, let first = sights.first, first.leaderID != 0 else { return false }
        return sights.allSatisfy { $0.leaderID == first.leaderID && $0.term == first.term }
    }

    /// The members that respond.
    var responding: [Int] { fresh.keys.sorted() }

    /// The highest commit index that any member has reported.
    var committed: UInt64 { fresh.values.map(\.committed).max() ?? 0 }

    /// Returns the log index that the member's state machine has applied; 0 while the member does not respond.
    func applied(by member: Int) -> UInt64 { fresh[member]?.applied ?? 0 }

    func stop() {
        shared.state.withLock { $0.isStopped = true }
        for worker in workers { worker.join() }
        workers = []
    }

    private var fresh: [Int: Sight] {
        let now = Clocks.monotonic()
        return shared.state.withLock { $0.sights.filter { now < $0.value.at + Self.freshness } }
    }
}
