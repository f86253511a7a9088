internal import Coordination
internal import Determinism
internal import MVCC

/// A client that joins a group, uses its partitions, releases those that are being revoked, and leaves the group or stops without notice.
struct PartitionUser: RegistryUser {
    static let group = Array("group".utf8)
    static let partitions = 13

    private enum PendingRequest {
        case nothing
        case configure
        case join
        case release
        case leave
    }

    private let index: Int
    private var writes: UInt64 = 0
    private var isConfigured = false
    /// Its member number; nil if it is not in the group.
    private var number: Revision?
    /// The partitions that it uses.
    private var grants: [PartitionGrant] = []
    private var pending = PendingRequest.nothing
    /// The latest revision that it has seen. It ignores older states.
    private var seen: Int64 = 0

    init(index: Int) { self.index = index }

    private var name: [UInt8] { Array("member \(index + 1)".utf8) }

    var needsLease: Bool { true }

    var heldResources: [HeldResource] {
        grants.map { HeldResource(name: "partition \($0.partition)", invariant: .a3) }
    }

    // MARK: Actions

    mutating func act(_ clientView: RegistryClientView, _ random: inout SplitMix64) -> RegistryClientAction? {
        guard isConfigured else {
            var settings = PartitionSettings(partitions: Self.partitions)
            settings.movesMax = random.pick([0, 0, 2])
            return request(.configure, .configure(settings))
        }
        if clientView.hasOverslept, let grant = grants.first { return write(under: grant) }
        guard let lease = clientView.lease else { return nil }
        guard let number else { return request(.join, .join(PartitionMember(name: name), lease)) }
        let recalled = look(at: clientView.state, as: number)
        switch random.draw(below: 100) {
        case 0..<4: return .oversleep
        case ..<6: return .endLease
        case ..<12:
            grants = []
            return request(.leave, .leave(member: number))
        case ..<30: if let grant = grants.last { return write(under: grant) }
        default: break
        }
        // Sometimes it delays a release, or releases a partition that is not being revoked.
        let unwanted = random.draw(below: 30) == 0 ? Array(grants.prefix(1)) : []
        let released = random.draw(below: 4) == 0 ? unwanted : recalled + unwanted.filter { !recalled.contains($0) }
        guard !released.isEmpty else { return nil }
        grants.removeAll(where: released.contains)
        return request(.release, .release(member: number, released))
    }

    private mutating func request(_ pending: PendingRequest, _ action: PartitionCommand.Action) -> RegistryClientAction?
    {
        self.pending = pending
        return PartitionCommand(Self.group, action).map { .request(.registry(.partitions($0), nil)) }
    }

    /// Writes a key with the partition's epoch as the fencing token.
    private mutating func write(under grant: PartitionGrant) -> RegistryClientAction {
        writes += 1
        let key = RegistryWorkload.keyPrefix + Array("partition \(grant.partition)".utf8)
        return .request(
            .put(PutOperation(key: key, value: RegistryWorkload.value(of: index, writes))),
            fences: [Fence(.partition(Self.group, grant.partition), token: grant.epoch.number)])
    }

    /// Updates its partitions from the member's state. Returns those that are being revoked.
    private mutating func look(at state: CoordinationState?, as number: Revision) -> [PartitionGrant] {
        guard let state, state.revision.number >= seen, let group = PartitionGroup(Self.group, in: state.view) else {
            return []
        }
        seen = state.revision.number
        let own = group.partitions.indices.filter { group.partitions[$0].owner == number }
        grants = own.map { PartitionGrant($0, epoch: group.partitions[$0].epoch) }
        return zip(own, grants).filter { group.partitions[$0.0].isRecalled }.map(\.1)
    }

    // MARK: Results

    mutating func learn(_ outcome: Outcome?) {
        defer { pending = .nothing }
        guard let outcome else { return }
        seen = max(seen, outcome.revision.number)
        switch (pending, outcome.result) {
        case (.configure, _): isConfigured = true
        case (.join, .success(.registry(let result))):
            if case .partitions(let joined)? = result.result { number = joined }
        case (.leave, _), (.release, .success(.rejected)): leave()
        default: break
        }
    }

    private mutating func leave() {
        number = nil
        grants = []
    }

    mutating func loseLease() {
        leave()
        if case .join = pending { pending = .nothing }
    }
}
