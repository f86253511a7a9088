internal import MVCC
internal import OldRules
internal import Registries
internal import TopicRules

/// Workers join and leave.
extension PartitionCommand {
    func join(
        _ member: PartitionMember, _ lease: LeaseID, mayWait: Bool, _ state: inout PartitionGroup,
        _ registry: RegistryView
    ) -> RegistryDecision<Revision> {
        guard registry.leases[lease] != nil else {
            return .rejected(RegistryError(.expired, "there is no such lease; a member is there as long as its lease"))
        }
        var member = member
        var changes: [MVCC.Operation] = []
        do throws(RegistryError) {
            changes = try admit(&member, &state, registry)
        } catch {
            return .rejected(error)
        }
        guard member.knowsRanges || !state.hasRanges else {
            return .rejected(
                RegistryError(
                    .policyRejected, "the group has split partitions, and the member does not support key ranges"))
        }
        if registry.allows(.partitionSuccessors), state.settings.consumers == nil,
            let other = state.members.first(where: member.hasOtherUse)
        {
            return .rejected(
                RegistryError(
                    .exists,
                    "a consumer group has only the consumers of one topic, and \(String(decoding: other.name, as: UTF8.self)) uses this group in another way: use another name"
                ))
        }
        member.number = registry.revision
        if let seat = state.members.firstIndex(where: { $0.name == member.name }) {
            let old = state.members[seat]
            if registry[state.keys.member(old.number)]?.lease == lease {
                guard member.mayContinue(old) else {
                    return .rejected(RegistryError(.policyRejected, "a member that is away needs a lease of its own"))
                }
                (member.number, member.origin) = (old.number, old.origin)
                state.members[seat] = member
            } else if old.isAway, !member.isAway {
                if let error = Self.limit(members: 0, lease, registry) { return .rejected(error) }
                changes += Self.deletions(of: old.number, state.keys, registry)
                member.origin = old.seniority
                state.replace(old.number, by: member, at: registry.revision)
            } else if mayWait {
                if member.isAway { member.origin = old.number }
                return wait(member, lease, state, registry, changes)
            } else {
                return .rejected(
                    RegistryError(
                        .taken, "a member of this name is there with another lease; it is gone when that ends",
                        current: old.number.number))
            }
        } else {
            guard !member.isAway else {
                return .rejected(
                    RegistryError(.notOwner, "no member has this name, so there are no partitions to keep"))
            }
            let count = state.members.count + (state.excerpt?.otherMembers ?? 0)
            if let error = Self.limit(members: count, lease, registry) { return .rejected(error) }
            state.members.append(member)
        }
        changes.append(.put(PutOperation(key: state.keys.member(member.number), value: member.encoded, lease: lease)))
        return settle(&state, registry, changes, member.number)
    }

    /// A consumer group has only consumers that divide its topic in the same way. Returns the write of its record, if that is new.
    private func admit(_ member: inout PartitionMember, _ state: inout PartitionGroup, _ registry: RegistryView)
        throws(RegistryError) -> [MVCC.Operation]
    {
        guard let consumes else {
            guard let consumers = state.settings.consumers, !consumers.admits(member) else { return [] }
            throw RegistryError(
                .exists,
                "the group has only consumers of topic \(consumers.topic.text): use another name, or upgrade a consumer of an earlier release"
            )
        }
        // A consumer's position belongs to a whole partition. Clearing this flag keeps the group from splitting
        // partitions.
        member.knowsRanges = false
        let consumers = try consumes.admit(to: group, state, in: registry)
        guard state.settings.consumers == nil else { return [] }
        state.settings.consumers = consumers
        return [.put(PutOperation(key: state.keys.settings, value: state.settings.encoded))]
    }

    private func wait(
        _ member: PartitionMember, _ lease: LeaseID, _ state: PartitionGroup, _ registry: RegistryView,
        _ changes: [MVCC.Operation]
    ) -> RegistryDecision<Revision> {
        let own = state.successors.first { $0.lease == lease && $0.member.name == member.name }
        let count = state.successors.count + (state.excerpt?.otherSuccessors ?? 0)
        if own == nil, let error = Self.limit(members: count, lease, registry) { return .rejected(error) }
        let number = own?.member.number ?? member.number
        return .done(
            changes + [.put(PutOperation(key: state.keys.successor(number), value: member.encoded, lease: lease))],
            number)
    }

    func leave(_ member: Revision, _ state: inout PartitionGroup, _ registry: RegistryView) -> RegistryDecision<
        Revision
    > {
        let deletions = Self.deletions(of: member, state.keys, registry)
        guard !deletions.isEmpty else { return .rejected(Self.notMember(member)) }
        let puts = state.remove([member], at: registry.revision)
        return settle(&state, registry, deletions + puts.map(MVCC.Operation.put))
    }

    private static func deletions(of member: Revision, _ keys: PartitionKeys, _ registry: RegistryView) -> [MVCC
        .Operation]
    {
        [keys.member(member), keys.successor(member)].filter { registry[$0] != nil }
            .map { .deleteRange(DeleteRangeOperation(KeyRange(key: $0))) }
    }

    private static func limit(members count: Int, _ lease: LeaseID, _ registry: RegistryView) -> RegistryError? {
        guard count < PartitionLimits.membersMax else {
            return RegistryError(
                .limit, "a group has so many members at most", current: Int64(PartitionLimits.membersMax))
        }
        guard registry.memberships(of: lease) >= PartitionLimits.membersPerLeaseMax else { return nil }
        return RegistryError(
            .limit, "the lease is that of a member in so many groups; join with another one",
            current: Int64(PartitionLimits.membersPerLeaseMax))
    }
}

extension PartitionMember {
    /// Whether this join may update the worker `old`. An active worker never becomes away: it would keep its partitions
    /// from the successors that already wait.
    fileprivate func mayContinue(_ old: PartitionMember) -> Bool {
        return old.isAway || !isAway
    }
}

extension PartitionMember {
    static func isOfConsumer(_ name: ArraySlice<UInt8>) -> Bool { name.starts(with: "consumer-".utf8) }

    private var isNamedAsConsumer: Bool { Self.isOfConsumer(name[...]) }

    /// Whether it is known what the worker uses the group for. Consumers of 0.2.0 have no metadata.
    var hasKnownUse: Bool { !isNamedAsConsumer || !metadata.isEmpty }

    /// Whether its metadata names a topic, and how the messages are divided.
    var statesUse: Bool { isNamedAsConsumer && ConsumerGroup.isStatement(metadata) }

    /// Whether the two workers use the group for different work. Each would then get partitions that it does not
    /// process.
    fileprivate func hasOtherUse(than other: PartitionMember) -> Bool {
        (statesUse || other.statesUse) && metadata != other.metadata && hasKnownUse && other.hasKnownUse
    }
}
