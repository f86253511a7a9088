public import Coordination
internal import EtcdAPI
internal import MVCC
internal import Reactor
internal import Replica

/// Finds the consumers for `/metrics`. Each request scans a part of them, and the most urgent are kept, so that a large
/// number of consumers cannot hide one that needs attention.
struct ConsumerScan {
    static let reportedMax = 1_000
    private static let stepsMax = 2_000

    /// The consumers found by the last complete pass.
    private var last: [ConsumerLag]?
    private var current: [ConsumerLag] = []
    private var next = Topic.all.key

    mutating func advance(on view: StoreView, at time: UInt64, steps: Int = stepsMax) -> [ConsumerLag] {
        let page = ConsumerLag.page(from: next, steps: steps, in: view, at: time)
        // Ranks a consumer. Those that were abandoned long ago must not displace those that can still catch up.
        func urgency(_ lag: ConsumerLag) -> (Int, Int) {
            (lag.isOvertaken ? 50 : min(lag.retentionPercent, 100), lag.messages)
        }
        current = Array((current + page.lags).sorted { urgency($0) > urgency($1) }.prefix(Self.reportedMax))
        next = page.next ?? Topic.all.key
        if page.next == nil { (last, current) = (current, []) }
        return last ?? current
    }
}

/// The consumers for one reader of `/metrics`.
public struct ConsumerReport {
    public private(set) var named: [ConsumerLag] = []
    /// The consumers whose names the reader must not see.
    public private(set) var unnamed: [ConsumerLag] = []

    public init(_ lags: [ConsumerLag], isNamed: (ConsumerLag) -> Bool) {
        for lag in lags {
            if isNamed(lag) { named.append(lag) } else { unnamed.append(lag) }
        }
    }
}

extension ServiceHost {
    /// Names the consumers of the topics that the client with these credentials may read. An invalid auth token counts
    /// as none.
    public func consumerReport(token: [UInt8]?, certificate: UserCertificate?) -> ConsumerReport {
        let (knowsUsers, principal) = readerOfMetrics(token: token, certificate: certificate)
        let auth = node.state.auth
        return ConsumerReport(consumerLags()) { lag in
            knowsUsers && auth.readError(Topic(Array(lag.topic.utf8))?.keys ?? Topic.all, principal) == nil
        }
    }

    /// Identifies the reader of `/metrics`. `knowsUsers` is false while the member may have topics and quotas, but not
    /// yet the users whose permissions protect their names.
    func readerOfMetrics(token: [UInt8]?, certificate: UserCertificate?) -> (knowsUsers: Bool, principal: Principal?) {
        let principal = isAuthEnabled ? try? logins.principal(token: token, certificate: certificate) : nil
        return (condition.unmet.isDisjoint(with: [.joined, .permissions, .noMigration]), principal)
    }

    public func consumerLags() -> [ConsumerLag] {
        consumers.advance(on: node.state.storedView, at: node.clusterTime(at: loop.now))
    }
}
