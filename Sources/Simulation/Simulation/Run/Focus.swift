internal import Bytes
package import Determinism

/// The parts that a whole run must have, by name: workloads, a plan of the operator, features, and the faults of a minority run.
///
/// With a focus, a run has no other workloads than those that it names and those that every run has.
public struct Focus: Hashable, Sendable {
    public var names: [String]

    public init(_ names: [String] = []) { self.names = names }

    /// Parses names that are separated by commas. Only small letters and hyphens, because they are printed in commands that users copy.
    init?(parsing text: String) {
        names = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        guard names.allSatisfy({ !$0.isEmpty && $0.allSatisfy { $0 == "-" || ($0.isASCII && $0.isLowercase) } }) else {
            return nil
        }
    }

    /// The choices that the focus names.
    package func named<Choice: RawRepresentable<String> & CaseIterable>(_: Choice.Type) -> [Choice] {
        Choice.allCases.filter { names.contains($0.rawValue) }
    }

    var words: [String] { names.isEmpty ? [] : ["--focus", names.joined(separator: ",")] }
}

/// A feature that only some whole runs have.
package enum RunFeature: String, CaseIterable, Sendable {
    case authentication
    /// Auth tokens that last for seconds.
    case shortTokens = "short-tokens"
    /// Workloads that need no root run as a user with permission for all keys and registries. It implies authentication.
    case restrictedUser = "restricted-user"
    /// Pages, batches and the work of one turn are limited to a few items.
    case smallSlices = "small-slices"
    /// Registries delete only a few keys per entry, and defer the assignment even for groups of a few workers.
    case smallSweeps = "small-sweeps"
    case fewClientIDs = "few-client-ids"
    /// A `--max-request-bytes` that workloads can reach.
    case smallRequests = "small-requests"
    /// Every second member rejects requests that the others accept.
    case unequalLimits = "unequal-limits"
    /// A member with `--leader-priority 0`.
    case lastResort = "last-resort"
    /// No quorum for longer than a TTL.
    case outage
    /// Members that are stopped get SIGTERM first, some while their disk hangs.
    case orderlyStops = "orderly-stops"
    /// Faults at points of the calls of clients.
    case aimedFaults = "aimed-faults"
    case slowResponses = "slow-responses"
    /// Links between members often close because of a corrupt frame, which loses the messages in flight. Only with a
    /// focus.
    case damagedFrames = "damaged-frames"
    /// While a member is short of memory, clients have so little of it that the member closes connections. Only with a
    /// focus.
    case littleMemory = "little-memory"
    case replacedMember = "replaced-member"
    /// `--force-new-cluster`, in runs with a backup or a mirror.
    case forcedCluster = "forced-cluster"
    /// Keys change while a mirror makes its first copy.
    case busyFirstCopy = "busy-first-copy"
    /// `--backup-recipient`, in runs with scheduled backups. It needs OpenSSL.
    case encryptedBackups = "encrypted-backups"
    /// In minority runs, clients have one name for all members, a name that has only one member at first, or a load balancer.
    case oneName = "one-name"
    case changingName = "changing-name"
    case balancer

    fileprivate var percent: Int {
        switch self {
        case .aimedFaults: 65
        case .shortTokens, .smallSlices, .smallSweeps, .orderlyStops, .encryptedBackups: 50
        case .smallRequests, .outage, .slowResponses, .forcedCluster, .busyFirstCopy, .lastResort: 33
        case .authentication, .fewClientIDs: 25
        case .restrictedUser, .oneName, .changingName, .balancer: 15
        case .replacedMember: 10
        case .unequalLimits: 5
        case .damagedFrames, .littleMemory: 0
        }
    }
}

extension RunOptions {
    package func has(_ feature: RunFeature) -> Bool {
        var random = stream(named: feature.rawValue)
        return focus.names.contains(feature.rawValue) || random.draw(below: 100) < feature.percent
    }

    /// The random stream of one part of the run. Adding or changing another part does not change it.
    package func stream(named name: String) -> SplitMix64 {
        var hash = StableHash()
        hash.add(seed)
        hash.add(Array(name.utf8))
        return SplitMix64(seed: hash.value)
    }
}
