package import Holdfast

/// Clients of one feature, and the checks of its promises. All clients of a run share one object.
package protocol Workload: Sendable {
    init(_ host: WorkloadHost)

    /// Whether its checks hold although writes are lost by a restore or a takeover.
    static var survivesRecovery: Bool { get }

    /// When its time to finish began, if that is later than the end of the faults.
    var settlesSince: Duration? { get }
    static var needsAuthentication: Bool { get }
    /// Whether most of its calls need the role root.
    static var needsRoot: Bool { get }

    /// Runs once, before the faults and before authentication is enabled.
    func prepare(_ client: HoldfastClient) async throws

    /// Runs in each client process until it is cancelled.
    func work(_ worker: Worker) async throws

    /// Runs after the faults, while the clients begin nothing new. It is repeated while it returns something.
    ///
    /// - Returns: what has not happened yet, and must.
    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)?

    /// Checks what a backup or a mirror has.
    func check(_ copy: RecoveredCopy)

    /// Called when the clients continue with this copy; nil for an empty cluster.
    func goOn(with copy: RecoveredCopy?)
}

/// The data of a restore or a takeover, and what its command has said about it.
package struct RecoveredCopy: Sendable {
    /// Which of the histories of the run it is from, counted from 0; nil if any is right.
    package var history: Int?
    package var revision: Revision
    /// The keys, with the revisions of their last changes.
    package var keys: [Key: Revision]
    /// The copy has all writes that were acknowledged before `keepsBefore`, and none that were sent after `lacksAfter`.
    package var keepsBefore: Duration?
    package var lacksAfter: Duration?

    package init(of history: Int?, at revision: Revision, keys: [Key: Revision]) {
        (self.history, self.revision, self.keys) = (history, revision, keys)
    }
}

extension Workload {
    package static var survivesRecovery: Bool { false }

    package var settlesSince: Duration? { nil }

    package static var needsAuthentication: Bool { false }

    package static var needsRoot: Bool { needsAuthentication }

    package func check(_ copy: RecoveredCopy) {}

    package func goOn(with copy: RecoveredCopy?) {}

    package func prepare(_ client: HoldfastClient) async throws {}

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? { nil }
}

/// What a workload checks, by the identifier of its invariant.
package enum Promise: String, CaseIterable, Sendable {
    case linearizable = "K1"
    case oneRevision = "K3"
    case noLostWrite = "K4"
    case notApplied = "K5"
    case once = "K6"
    case response = "K8"
    case command = "K10"
    case watchOrder = "W1"
    case watchGap = "W3"
    case wholeRevisions = "W4"
    case watchContents = "W7"
    case watchProgress = "W10"
    case risingTokens = "L4"
    case fencing = "L5"
    case oneHolder = "L6"
    case leaseLasts = "L1"
    case leaseEnds = "L2"
    case freshSession = "L7"
    case outageDoesNotCount = "L8"
    case delay = "L9"
    case oneOwner = "U1"
    case allOrNone = "U3"
    case sameState = "S13"
    case onePartition = "A1"
    case risingEpochs = "A2"
    case fewMoves = "A5"
    case balance = "A6"
    case keysOfLease = "L3"
    case permission = "R1"
    case audit = "R2"
    case quotaCount = "R3"
    case derivedState = "F1"
    case oneState = "D1"
    case keptAsSaid = "D2"
    case backupsAreEncrypted = "D3"
    case erasure = "D4"
    case partitionsRun = "A4"
    case messageOrder = "B1"
    case itemsDone = "Q1"
    case itemsOnce = "Q2"
    case ownAttempts = "Q3"
    case withinLimits = "V6"
    case goesOn = "V10"
    case available = "V11"
    case leftBehind = "V13"
}

extension HoldfastError {
    /// An outage, a lost session, a full disk, a quota, or a compaction between two requests.
    package var isExplainedByFaults: Bool {
        [.unavailable, .lost, .limit, .cancelled, .historyGone].contains(kind) || isOfOtherHistory || code == .applied
    }
}

/// Runs the parts at the same time, until all have ended or one throws.
package func together(_ parts: [@Sendable () async throws -> Void]) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
        for part in parts { group.addTask(operation: part) }
        for try await _ in group {}
    }
}

extension Guarded where Value == Int {
    /// Counts up from 1.
    package func next() -> Int {
        change { number in
            number += 1
            return number
        }
    }
}
