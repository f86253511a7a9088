/// The counters of a run.
public enum Counter: UInt8, CaseIterable, Hashable, Sendable {
    // Run.
    case events, steps
    // Network.
    case messages, corruptMessages
    /// Old messages that were delivered again.
    case replays
    case appends
    // Disks.
    case diskOperations, diskFailures, fullDisks, tornWrites, tornTails
    // Cluster.
    case elections, commits, snapshotsTaken, snapshotsInstalled, configurationChanges, transfers
    /// Requested membership changes and leadership transfers.
    case operatorRequests
    // Processes.
    case starts, failedStarts, powerLosses, repairs, damages
    /// Client requests.
    case asked, answered, timedOut, repeated
    /// Watches created, watches cancelled by compaction, and events delivered.
    case watches, watchesCompacted, watchEvents
    /// Lease requests, acknowledged renewals, and leases that expired or were revoked.
    case leaseRequests, leasesRenewed, leasesExpired, leasesRevoked
    /// Completed comparisons of the members' states.
    case stateComparisons
    /// Committed entries with several commands.
    case batches
    // Injected faults, by class.
    case networkFaults, processFaults, clockFaults, diskFaults, damageFaults, membershipFaults, loadFaults

    /// Points of calls that a fault has hit.
    case aimedFaults

    /// The name in reports.
    public var name: String { String(describing: self) }

    /// The counter with this name.
    public init?(name: some StringProtocol) {
        guard let counter = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = counter
    }

    /// The counters for all classes of faults.
    static let faults: [Counter] = FaultKind.Class.allCases.map(\.counter)
}

extension FaultKind.Class {
    /// The counter for faults of this class.
    package var counter: Counter {
        switch self {
        case .network: .networkFaults
        case .process: .processFaults
        case .clock: .clockFaults
        case .disk: .diskFaults
        case .damage: .damageFaults
        case .membership: .membershipFaults
        case .load: .loadFaults
        }
    }
}
