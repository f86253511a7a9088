internal import Coordination
internal import Raft
package import Simulation

/// Feeds the model of one cluster from its members. A restore or a forced cluster gets a new one.
final class ClusterModel {
    private unowned let kernel: Kernel
    private let electionNanoseconds: UInt64
    /// Nil until the first member has read its log.
    private(set) var history: CommittedHistory?
    private(set) var lastChangeOfUsers: Duration?
    private(set) var lastClearOfTokens: Duration?

    init(in world: WholeWorld) { (kernel, electionNanoseconds) = (world.kernel, world.options.electionNanoseconds) }

    func record(_ entries: [Entry], at time: Duration) {
        guard let history, case let before = history.now else { return }
        history.record(entries)
        for moment in history.moments[(before + 1)...] {
            switch moment.command {
            case .auth(.enable), .auth(.disable):
                lastChangeOfUsers = time
            case .policy(.reclaim(.clear(.tokens, _))): lastClearOfTokens = time
            default: break
            }
        }
    }

    func started(with state: CoordinationState) {
        guard history == nil else { return }
        history = CommittedHistory(from: state, electionNanoseconds: electionNanoseconds) { [unowned kernel] in
            kernel.violate($0, $1)
        }
    }
}

extension WholeWorld {
    /// Nil unless the run has models.
    func makeModel() -> ClusterModel? { hasModels ? ClusterModel(in: self) : nil }

    /// The model of the members.
    package var history: CommittedHistory? { members.first?.model?.history }

    package var lastChangeOfUsers: Duration? { members.first?.model?.lastChangeOfUsers }

    package var lastClearOfTokens: Duration? { members.first?.model?.lastClearOfTokens }

    package var hasSmallRequests: Bool { features.flags.contains { $0.hasPrefix("--max-request-bytes") } }

    package var historyOfSecondSite: CommittedHistory? { secondSite?.model?.history }

    package func history(at endpoints: [String]) -> CommittedHistory? {
        endpoints.first == secondSite?.endpoint ? historyOfSecondSite : history
    }

    /// Since when the members have had no fault; nil unless the endpoints are those of all members.
    package func servingSince(at endpoints: [String]) -> Duration? {
        secondSite == nil && endpoints.count == members.count ? calmSince : nil
    }

    /// Whether the cluster has been short of memory or disk space, or overloaded.
    package var hasHadShortage: Bool {
        features.quotaBytes != nil
            || phases.contains { phase in
                switch phase.fault {
                case .memoryShortage, .burst, .full: true
                default: false
                }
            }
    }
}
