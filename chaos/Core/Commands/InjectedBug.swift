/// A bug that `--break` injects, to show that the checker of a workload detects it.
public enum InjectedBug: String, Hashable, Sendable, CaseIterable {
    /// Clients write without fencing tokens, and do not check their session.
    case fencing
    /// Clients append to lists without comparing the other lists that they read.
    case comparisons
    /// Clients read sets from the local state of one member, which may be stale.
    case confirmation
    /// Clients rely on lease renewals that they never sent.
    case renewals
    /// Clients publish without request IDs, and retry after an unknown outcome.
    case ids
    /// Disks report data as durable and lose it in a power failure.
    case flushing
    /// Leaders serve reads without verifying that they still lead.
    case leadership
    /// Members treat a failed flush as successful, and acknowledge data that is not durable.
    case durability
    /// Members decide by their own clocks whether a lease has expired.
    case clocks
    /// Members execute retried requests again.
    case once
    /// Members drop events that do not fit into a watch's stream.
    case backlog
    /// Members check whether a name is free when they receive the request, not when they execute it.
    case claims

    public var explanation: String {
        switch self {
        case .fencing: "clients send no fencing tokens (lock, unique, partition, election)"
        case .comparisons: "transactions do not compare the lists that they only read (append)"
        case .confirmation: "clients read the local state of a member, which may be stale (set)"
        case .renewals: "clients rely on lease renewals that they never sent (lease)"
        case .ids: "clients retry without a request ID after an unknown outcome (topic)"
        case .flushing: "disks lose data that they confirmed as durable (register, with the nemesis power)"
        case .leadership: "leaders answer reads without verifying that they still lead (register)"
        case .durability: "members acknowledge writes although fsync failed (register)"
        case .clocks: "members expire leases by their own clocks (lease)"
        case .once: "members execute retried requests again (topic)"
        case .backlog: "members drop events that do not fit into the stream of a slow watch (watch)"
        case .claims: "members check on receipt, not on execution, whether a name is free (unique)"
        }
    }

    /// Whether the bug is in the members, not in clients or disks. Only builds with the package trait `Mutations` contain such bugs.
    public var isOfMembers: Bool {
        switch self {
        case .fencing, .comparisons, .confirmation, .renewals, .ids, .flushing: false
        case .leadership, .durability, .clocks, .once, .backlog, .claims: true
        }
    }

    /// The workloads that can run with the bug, and whose checkers detect it.
    var workloads: [Workload] {
        switch self {
        case .fencing: [.lock, .unique, .partition, .election]
        case .comparisons: [.append]
        case .confirmation: [.set]
        case .renewals: [.lease]
        case .ids, .once: [.topic]
        case .flushing, .leadership, .durability: [.register]
        case .clocks: [.lease]
        case .backlog: [.watch]
        case .claims: [.unique]
        }
    }
}
