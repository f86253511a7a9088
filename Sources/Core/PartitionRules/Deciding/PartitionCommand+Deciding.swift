internal import Bytes
package import MVCC
internal import OldRules
package import Registries

extension PartitionCommand {
    package func decide(in registry: RegistryView) -> RegistryDecision<Revision> {
        if case .release(let member, let grants) = action, let changes = handOver(grants, of: member, in: registry) {
            return .done(changes.map(MVCC.Operation.put), .zero)
        }
        let keys = PartitionKeys(group)
        if registry.placesLater(keys), let decision = decideWithoutPlacement(keys, registry) { return decision }
        if case .update(let update) = action {
            do throws(RegistryError) {
                var whole = self
                let old = registry[keys.settings].flatMap { PartitionSettings($0.value) }
                whole.action = .configure(try update.applied(to: old))
                return whole.decide(in: registry)
            } catch {
                return .rejected(error)
            }
        }
        var first: PartitionGroup? {
            if case .configure(let settings) = action { return PartitionGroup(keys, settings) }
            guard let consumes else { return nil }
            var new = PartitionGroup(keys, PartitionSettings(partitions: consumes.partitions))
            // A restore may have lost the group, while its workers still work.
            (new.featureLevel, new.isRecovering) = (registry.featureLevel, registry[Recovery.key] != nil)
            return new
        }
        guard var state = PartitionGroup(group, decidedIn: registry) ?? first else {
            return .rejected(RegistryError(.notFound, "there is no group of partitions of this name"))
        }
        switch action {
        case .configure(let settings): return configure(settings, &state, registry)
        case .update: unreachable("an update is decided as the settings that it results in")
        case .remove:
            guard state.members.allSatisfy(\.isAway) else {
                return .rejected(
                    RegistryError(.taken, "the group has members", current: Int64(state.members.count)))
            }
            let ranges =
                [KeyRange.prefix(keys.prefix)]
                + [keys.rollback, keys.proposal, keys.placement.key].filter { registry[$0] != nil }.map {
                    KeyRange(key: $0)
                }
            return .done(ranges.map { .deleteRange(DeleteRangeOperation($0)) }, .zero)
        case .join(let member, let lease): return join(member, lease, mayWait: false, &state, registry)
        case .succeed(let member, let lease): return join(member, lease, mayWait: true, &state, registry)
        case .release(let member, let grants):
            guard let seat = state.seats[member] else { return .rejected(Self.notMember(member)) }
            let rule = ReleaseRule(for: state.members[seat], state.settings, registry)
            for grant in grants where state.partitions.indices.contains(grant.partition) {
                state.partitions[grant.partition].release(grant, of: member, by: rule, at: registry.revision)
            }
            return settle(&state, registry)
        case .leave(let member): return leave(member, &state, registry)
        case .decide(let decision): return decide(decision, &state, registry)
        case .propose(let plan): return propose(plan, &state, registry)
        }
    }

    /// Decides joins, leaves and releases, which all workers of a large group may send at once, without reading the
    /// whole group. Nil for other commands.
    private func decideWithoutPlacement(_ keys: PartitionKeys, _ registry: RegistryView) -> RegistryDecision<Revision>?
    {
        switch action {
        case .join(let member, let lease), .succeed(let member, let lease):
            let settings = PartitionBlocks(of: group, in: registry.store).settings
            // The first consumer changes the settings, and needs the whole group for that.
            guard consumes == nil || settings?.consumers != nil else { return nil }
            var state = PartitionGroup(keys, joinedBy: member, in: registry.store)
            if let settings, settings.consumers != nil { state.settings = settings }
            return join(member, lease, mayWait: action == .succeed(member, lease), &state, registry)
        case .leave(let member):
            var state = PartitionGroup(keys, leftBy: [member], in: registry.store)
            return leave(member, &state, registry)
        case .release(let member, let grants): return free(grants, of: member, in: registry)
        case .configure, .update, .remove, .decide, .propose: return nil
        }
    }

    private func propose(_ plan: LoadPlan, _ state: inout PartitionGroup, _ registry: RegistryView) -> RegistryDecision<
        Revision
    > {
        let plan = LoadPlan(state.settings.isPaused ? [] : state.possibleChanges(of: plan))
        guard state.settings.approval != .none else {
            state.start(plan)
            return settle(&state, registry)
        }
        guard !plan.changes.isEmpty else { return .done(withdrawal(state, registry), .zero) }
        return .done([.put(PutOperation(key: state.keys.proposal, value: plan.encoded))], .zero)
    }

    /// Deletes the leader's plan, if one waits for approval.
    private func withdrawal(_ state: PartitionGroup, _ registry: RegistryView) -> [MVCC.Operation] {
        registry[state.keys.proposal] == nil
            ? [] : [.deleteRange(DeleteRangeOperation(KeyRange(key: state.keys.proposal)))]
    }

    private func configure(
        _ settings: PartitionSettings, _ state: inout PartitionGroup, _ registry: RegistryView
    ) -> RegistryDecision<Revision> {
        guard settings.partitions == state.settings.partitions, settings.boundaries == state.settings.boundaries else {
            return .rejected(
                RegistryError(
                    .exists, "the group's partitions cannot be divided otherwise, since keys would belong to others",
                    current: Int64(state.settings.partitions)))
        }
        if registry.allows(.partitionSuccessors), settings.approval != .everything {
            state.cancelMoves(for: Set(state.settings.pins).subtracting(settings.pins))
            let cordoned = Set(settings.cordoned).subtracting(state.settings.cordoned)
            state.cancelDrains(of: cordoned.union(state.settings.draining).subtracting(settings.draining))
        }
        var settings = settings
        settings.consumers = state.settings.consumers
        state.settings = settings
        for index in state.partitions.indices where !settings.splits && state.partitions[index].reshaping != nil {
            if state.partitions[index].owner != .zero { state.partitions[index].stay() }
        }
        let put = MVCC.Operation.put(PutOperation(key: state.keys.settings, value: settings.encoded))
        let isWaiting = settings.assignor == .load && settings.approval != .none
        return settle(&state, registry, [put] + (isWaiting ? [] : withdrawal(state, registry)))
    }

    func settle(
        _ state: inout PartitionGroup, _ registry: RegistryView, _ changes: [MVCC.Operation] = [],
        _ result: Revision = .zero, isApproved: Bool = false
    ) -> RegistryDecision<Revision> {
        var changes = changes + state.place(in: registry, isApproved: isApproved).map(MVCC.Operation.put)
        if state.excerpt == nil, registry[state.keys.placement.key] != nil {
            changes.append(state.keys.placement.deletion)
        }
        return .done(changes, result)
    }

    static func notMember(_ number: Revision) -> RegistryError {
        RegistryError(.notOwner, "member \(number.number) is not there any more, and has no partitions")
    }

    // MARK: Approval

    private func decide(
        _ decision: PartitionDecision, _ state: inout PartitionGroup, _ registry: RegistryView
    ) -> RegistryDecision<Revision> {
        guard state.settings.approval != .none else {
            return .rejected(RegistryError(.policyRejected, "the group's settings leave nothing to be approved"))
        }
        var decision = decision
        decision.user = registry.user.utf8
        decision.before = registry.store.revision
        switch decision.verdict {
        case .approve, .reject:
            let plan = state.plan
            // An empty plan has nothing to approve, but moves in progress can be rejected.
            guard plan.id == decision.plan, decision.verdict == .reject || !plan.moves.isEmpty else {
                return .rejected(
                    RegistryError(
                        .stalePlan, "the group has changed since, and other moves are to be made now",
                        current: Int64(bitPattern: plan.id)))
            }
            if decision.verdict == .reject { state.stay() }
        case .rollBack:
            guard let last = state.decision, last.verdict == .approve, last.plan == decision.plan else {
                return .rejected(RegistryError(.notFound, "this is not the plan that was approved last"))
            }
            let kept = registry[state.keys.rollback].flatMap {
                PartitionRollback($0.value, partitions: state.settings.partitions)
            }
            guard
                let before = kept
                    ?? PartitionGroup(group, in: registry.store, at: last.before).map(PartitionRollback.init)
            else {
                return .rejected(RegistryError(.expired, "where partitions were before has been compacted"))
            }
            guard state.goBack(to: before) || !registry.allows(.partitionSuccessors) else {
                return .rejected(
                    RegistryError(.notOwner, "the members that had the partitions before the plan have left"))
            }
            if registry.allows(.partitionSuccessors), case let closed = state.closedMembers,
                state.partitions.contains(where: { closed.contains($0.next) })
            {
                return .rejected(
                    RegistryError(
                        .notOwner, "a member that had partitions before the plan is drained or cordoned: end that first"
                    ))
            }
        }
        var puts = [PutOperation(key: state.keys.decision, value: decision.encoded)]
        if decision.verdict == .approve, registry.allows(.partitionRollback) {
            puts.append(PutOperation(key: state.keys.rollback, value: PartitionRollback(state).encoded))
        }
        let changes = puts.map(MVCC.Operation.put) + withdrawal(state, registry)
        return settle(&state, registry, changes, isApproved: decision.verdict == .approve)
    }
}

extension PartitionGroup {
    /// Cancels the moves away from these workers that have not been recalled yet. A drain starts without approval, so
    /// it also ends without it.
    fileprivate mutating func cancelDrains(of names: Set<[UInt8]>) {
        let numbers = Set(members.filter { names.contains($0.name) }.map(\.number))
        for index in partitions.indices where numbers.contains(partitions[index].owner) && !partitions[index].isRecalled
        {
            partitions[index].stay()
        }
    }

    fileprivate mutating func cancelMoves(for pins: Set<PartitionSettings.Pin>) {
        let numbers = Dictionary(members.map { ($0.name, $0.number) }) { first, _ in first }
        for pin in pins {
            for index in partitions.indices.dropFirst(pin.first).prefix(while: { $0 <= pin.last }) {
                let partition = partitions[index]
                if partition.owner != .zero, !partition.isRecalled, partition.next == numbers[pin.member] {
                    partitions[index].stay()
                }
            }
        }
    }

    /// Cancels the moves of all partitions that have an owner.
    fileprivate mutating func stay() {
        for index in partitions.indices where partitions[index].owner != .zero {
            partitions[index].stay()
            partitions[index].isRecalled = false
        }
    }

    /// Moves partitions back to their earlier owners, if these are still in the group. Returns false if nothing can
    /// move because those owners have left.
    fileprivate mutating func goBack(to before: PartitionRollback) -> Bool {
        let wasMoving = partitions.contains { $0.next != .zero }
        stay()
        let numbers = Dictionary(members.map { ($0.seniority, $0.number) }) { $1 }
        var (hasMoved, missesOwner) = (wasMoving, false)
        for index in partitions.indices where !partitions[index].isUnused {
            let earlier = before.owner(of: range(of: index))
            if earlier != .zero, numbers[earlier] == nil { missesOwner = true }
            guard let owner = numbers[earlier], owner != partitions[index].owner else { continue }
            partitions[index].stay()
            (partitions[index].next, partitions[index].cause, hasMoved) = (owner, .none, true)
        }
        return hasMoved || !missesOwner
    }
}
