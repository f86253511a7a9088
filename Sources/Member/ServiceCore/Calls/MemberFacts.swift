public import HoldfastAPI

/// What services report about their member and cannot read from the replica, because it depends on sockets and files.
///
/// A service gets it from its ``Call``, so ``ServiceHost`` needs no reference to the member that runs it.
public protocol MemberFacts: AnyObject {
    /// The number of backups that are being sent, on all connections.
    var backupsBeingSent: Int { get }

    /// What is wrong with the scheduled backups.
    var backupProblems: [String] { get }

    /// Rewrites the member's snapshots and log. The completion gets nil, or the reason why that has not happened.
    func rewriteFiles(then completion: @escaping (String?) -> Void)

    /// The cluster as this member sees it, from the reports of its peers.
    ///
    /// - Parameters:
    ///   - stuckWork: the findings about deadlocks and stalls that the caller may read.
    ///   - isForRoot: whether the caller may see all names of topics and users.
    func overview(_ request: InspectRequest, stuckWork: [Finding], isForRoot: Bool) -> ClusterOverview

    /// Passes a client's report on to the ``ServiceHost/take(loadReport:)`` of each peer that is connected.
    func sendToPeers(loadReport: UnsafeRawBufferPointer)
}
