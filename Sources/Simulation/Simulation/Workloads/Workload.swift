internal import Bytes

/// One kind of clients. It owns their state, their events, their random stream and the checks of their results.
///
/// To add a workload, write a type that conforms to this protocol and list it in ``Workloads/types``.
///
///     during faults:   begin ─► handle …
///     liveness phase:  checkLiveness
///     after the run:   replay … ─► check
protocol Workload: EventHandler, SendableMetatype {
    /// Nil if the run has no such clients.
    init?(_ world: World)

    /// Schedules the first events, and reserves request IDs with ``World/routeResponses(from:to:)``.
    func begin()

    /// Called when the faults are over and these members have the same state. It may run the world.
    func checkLiveness(of members: [SimulatedMember])

    /// Called after the run for each committed entry, in order, with the state after the entry.
    func replay(_ entry: CommittedEntry, _ reference: ReferenceState)

    /// Compares what the clients received with the result of all committed entries.
    func check(against reference: ReferenceState)

    /// Whether only this workload changes the key. The key-value checker accepts such changes without a request.
    func reserves(_ key: [UInt8]) -> Bool
}

extension Workload {
    func checkLiveness(of members: [SimulatedMember]) {}
    func replay(_ entry: CommittedEntry, _ reference: ReferenceState) {}
    func reserves(_ key: [UInt8]) -> Bool { false }
}

/// The workloads of a run.
final class Workloads {
    /// Workloads begin and are checked in this order.
    static let types: [any Workload.Type] = [
        KeyValueWorkload.self, WatchWorkload.self, LeaseWorkload.self, PermissionWorkload.self, RewriteWorkload.self,
    ]

    let all: [any Workload]
    /// Clients start no reads or writes while this is false.
    private(set) var areActive = true

    // Workloads that others need.
    let keyValue: KeyValueWorkload
    let permissions: PermissionWorkload?
    let rewrites: RewriteWorkload?

    init(_ world: World) {
        all = Self.types.compactMap { $0.init(world) }
        guard let keyValue = all.first as? KeyValueWorkload else { unreachable("every run has the first workload") }
        self.keyValue = keyValue
        permissions = all.compactMap { $0 as? PermissionWorkload }.first
        rewrites = all.compactMap { $0 as? RewriteWorkload }.first
    }

    func deactivate() { areActive = false }
}
