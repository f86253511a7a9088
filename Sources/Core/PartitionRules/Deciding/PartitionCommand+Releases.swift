internal import MVCC
internal import OldRules
internal import Registries

/// Workers release partitions.
extension PartitionCommand {
    /// Gives released partitions to their next owners without reading the whole group: a plan causes up to thousands of releases.
    /// Returns nil if more may follow from the release.
    func handOver(_ grants: [PartitionGrant], of member: Revision, in registry: RegistryView) -> [PutOperation]? {
        var blocks = PartitionBlocks(of: group, in: registry.store)
        guard let settings = blocks.settings,
            settings.assignor == .load, settings.standbys == 0, settings.movesMax == 0, blocks.has(member: member)
        else { return nil }
        for grant in grants {
            guard var partition = blocks.partition(grant.partition), partition.owner == member,
                partition.epoch == grant.epoch
            else { continue }
            guard partition.reshaping == nil, blocks.has(member: partition.next),
                !blocks.isAway(member: partition.next), partition.epoch < registry.revision
            else { return nil }
            partition.free()
            partition.grant(at: registry.revision)
            blocks.set(grant.partition, partition)
        }
        return blocks.changes
    }

    /// Takes the partitions from their owner, and leaves their grants to a ``Sweep``.
    func free(_ grants: [PartitionGrant], of member: Revision, in registry: RegistryView) -> RegistryDecision<Revision>
    {
        var blocks = PartitionBlocks(of: group, in: registry.store)
        guard let owner = registry[blocks.keys.member(member)].flatMap({ PartitionMember($0.value) }),
            let settings = blocks.settings
        else { return .rejected(Self.notMember(member)) }
        let rule = ReleaseRule(for: owner, settings, registry)
        let pending = PendingPlacement(of: blocks.keys, in: registry.store)?.successions ?? []
        var isThere: [Revision: Bool] = [.zero: true]
        for grant in grants {
            guard let stored = blocks.partition(grant.partition), stored.owner == member else { continue }
            var partition = stored
            let next = stored.next
            if isThere[next] == nil { isThere[next] = blocks.has(member: next) || pending.contains { $0.old == next } }
            if isThere[next] == false { partition.stay() }
            partition.release(grant, of: member, by: rule, at: registry.revision)
            if partition.owner != member || partition.epoch != stored.epoch { blocks.set(grant.partition, partition) }
        }
        let changes = blocks.changes
        let puts = changes.isEmpty ? [] : changes + PendingPlacement.adding(to: blocks.keys, in: registry.store)
        return .done(puts.map(MVCC.Operation.put), .zero)
    }
}

/// What happens to a partition that its owner releases although it is not moving.
struct ReleaseRule {
    /// The partition stays assigned to the worker. Otherwise its load would go to an arbitrary worker.
    fileprivate let followsLoad: Bool
    /// The partition returns to the worker in a new epoch: its move was cancelled after the worker had begun to stop.
    fileprivate let returns: Bool

    init(for member: PartitionMember, _ settings: PartitionSettings, _ registry: RegistryView) {
        followsLoad = settings.assignor == .load
        returns = registry.allows(.partitionSuccessors) && !member.isAway && !settings.draining.contains(member.name)
    }
}

extension Partition {
    mutating func release(_ granted: PartitionGrant, of member: Revision, by rule: ReleaseRule, at revision: Revision) {
        // A late retry must not release a newer grant.
        guard owner == member, epoch == granted.epoch, epoch < revision else { return }
        free()
        guard next == .zero else { return }
        let returns = rule.returns && reshaping == nil
        if returns || rule.followsLoad { next = member }
        if returns { grant(at: revision) }
    }
}
