#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import MVCC

extension UniqueCommand {
    func decide(in registry: RegistryView) -> RegistryDecision {
        switch self {
        case .change(let steps): Self.change(steps, in: registry)
        case .submit(let steps, let topic): Self.submit(steps, outcome: topic, in: registry)
        case .allocate(let sequence, let count): Self.allocate(count, of: sequence, in: registry)
        case .define(let definition): definition.decide(in: registry)
        case .standStill(let name, let version): Self.standStill(name, version, in: registry)
        case .index(let name, let standstill, let forms): Self.index(forms, of: name, since: standstill, in: registry)
        }
    }

    private static func change(_ steps: [ClaimStep], in registry: RegistryView) -> RegistryDecision {
        var draft = ClaimChanges(registry)
        var claims: [Claim] = []
        var rejections: [RegistryError] = []
        var known: (name: [UInt8], namespace: UniqueNamespace)?
        for (place, step) in steps.enumerated() {
            do throws(RegistryError) {
                if known?.name != step.name.namespace {
                    known = (step.name.namespace, try registry.namespace(step.name.namespace))
                }
                guard let namespace = known?.namespace else { unreachable("it was looked up or rejected") }
                try namespace.check(step, at: registry.time)
                if let claim = try draft.take(step, in: namespace) { claims.append(claim) }
            } catch {
                var rejection = error
                rejection.part = place + 1
                rejections.append(rejection)
            }
        }
        // If a step was prepared with another policy, the errors of the other steps mean nothing.
        if let passing = rejections.first(where: \.code.isPassing) { return .rejected(passing) }
        if var rejection = rejections.first {
            rejection.others = Array(rejections.dropFirst())
            return .rejected(rejection)
        }
        // This is frequent enough to prevent ended records from accumulating, and rare enough to cost nothing if none have ended.
        if draft.hasEndings || registry.revision.number % 16 == 0 {
            for (place, step) in steps.enumerated()
            where place == 0 || steps[place - 1].name.namespace != step.name.namespace {
                draft.clear(step.name.namespace, most: ClaimChanges.clearedAtOnce + draft.lookalikeBlocks)
            }
        }
        return .done(draft.operations, .unique(.claims(claims)))
    }

    /// Publishes the outcome in the order of the log, together with the changes.
    private static func submit(
        _ steps: [ClaimStep], outcome topic: Topic, in registry: RegistryView
    ) -> RegistryDecision {
        guard let tail = TopicTail(of: topic, in: registry.store), !topic.isReserved else {
            return .rejected(topic.absence)
        }
        var outcome = ClaimsOutcome(operation: registry.operation)
        var changes: [MVCC.Operation] = []
        switch change(steps, in: registry) {
        // The member that prepared the request can prepare it again.
        case .rejected(let rejection) where rejection.code.isPassing: return .rejected(rejection)
        case .rejected(let rejection): outcome.rejections = [rejection] + rejection.others
        case .done(let done, let result):
            changes = done
            if case .unique(.claims(let claims)) = result { outcome.claims = claims }
        }
        let offset = registry.append([outcome.encoded], to: topic, tail, &changes)
        return .done(changes, .unique(.submitted(offset)))
    }

    private static func allocate(
        _ count: UInt64, of sequence: [UInt8], in registry: RegistryView
    ) -> RegistryDecision {
        let key = ClaimName.sequenceKey(sequence)
        let last = lastNumber(of: registry[key], in: registry.store)
        let (next, isOver) = last.addingReportingOverflow(count)
        guard !isOver, next <= UInt64(Int64.max) else {
            return .rejected(RegistryError(.limit, "the sequence has not so many left", current: Int64(last)))
        }
        var value: [UInt8] = []
        value.appendBigEndian(next)
        return .done([.put(PutOperation(key: key, value: value))], .unique(.allocated(last + 1)))
    }

    /// In a new history a sequence jumps to the first revision, which is a time in microseconds: an earlier history may have gone on,
    /// also with a sequence that the copy lacks. One that is beyond it already jumps by the microseconds since its last use.
    private static func lastNumber(of sequence: KeyValue?, in store: StoreView) -> UInt64 {
        let last = sequence?.value.reduce(0 as UInt64) { $0 << 8 | UInt64($1) } ?? 0
        let used = sequence?.modified ?? .zero
        guard let first = TopicEnd.firstRevision(in: store), used < first else { return last }
        #if Mutations
            if hasMutation(.sequenceGoesOnAfterRecovery) { return last }
        #endif
        return last < first.number
            ? UInt64(first.number) : min(last, UInt64(Int64.max)) + UInt64(first.number - used.number)
    }

    private static func standStill(_ name: [UInt8], _ version: UInt64, in registry: RegistryView) -> RegistryDecision {
        do throws(RegistryError) {
            var namespace = try registry.namespace(name)
            try namespace.check(version)
            guard namespace.standsStillUntil <= registry.time else { throw UniqueNamespace.beingChanged }
            namespace.standsStillUntil = registry.time &+ UniqueLimits.standstillNanoseconds
            let put = PutOperation(key: ClaimName.namespaceKey(name), value: namespace.encoded)
            return .done([.put(put)], .unique(.namespace(version: namespace.version)))
        } catch {
            return .rejected(error)
        }
    }

    private static func index(
        _ forms: [NameForms], of name: [UInt8], since standstill: Revision, in registry: RegistryView
    ) -> RegistryDecision {
        let key = ClaimName.namespaceKey(name)
        guard let stored = registry[key], stored.modified == standstill,
            case var namespace = UniqueNamespace(stored.value), namespace.standsStillUntil > registry.time
        else { return .rejected(UniqueNamespace.changedSinceScan) }
        var draft = ClaimChanges(registry)
        for forms in forms { draft.index(ClaimName(name, forms.value), as: forms.lookalikes) }
        // The key must change even if no time has passed, because its revision identifies the standstill.
        namespace.standsStillUntil = max(
            registry.time &+ UniqueLimits.standstillNanoseconds, namespace.standsStillUntil &+ 1)
        draft[key] = ClaimChanges.Kept(value: namespace.encoded)
        return .done(draft.operations, .unique(.namespace(version: namespace.version)))
    }
}

extension UniqueDefinition {
    fileprivate func decide(in registry: RegistryView) -> RegistryDecision {
        do throws(RegistryError) {
            let key = ClaimName.namespaceKey(name)
            let current = registry[key]
            var draft = ClaimChanges(registry)
            if let current {
                let old = UniqueNamespace(current.value)
                guard namespace.version != 0 else {
                    throw RegistryError(.exists, "there is such a namespace", current: Int64(clamping: old.version))
                }
                try old.check(namespace.version)
                guard old.indexesOwners == namespace.indexesOwners || !draft.isInUse(name) else {
                    throw RegistryError(
                        .exists, "whether claims are found by their owners is settled before anything is claimed")
                }
                let isStill = standstill == current.modified && old.standsStillUntil > registry.time
                if old.policy.steps == namespace.policy.steps {
                    guard old.standsStillUntil <= registry.time || isStill else { throw UniqueNamespace.beingChanged }
                } else {
                    guard isStill || !draft.isInUse(name) else { throw UniqueNamespace.changedSinceScan }
                }
                try draft.move(claims, blocks, in: name)
            } else if namespace.version != 0 {
                throw RegistryError(.notFound, "there is no such namespace")
            }
            var next = namespace
            next.version += 1
            next.standsStillUntil = 0
            draft[key] = ClaimChanges.Kept(value: next.encoded)
            return .done(draft.operations, .unique(.namespace(version: next.version)))
        } catch {
            return .rejected(error)
        }
    }
}

extension ClaimChanges {
    fileprivate func isInUse(_ namespace: [UInt8]) -> Bool {
        count(.prefix(ClaimName.claims(in: namespace))) + count(.prefix(ClaimName.blocks(in: namespace))) > 0
    }

    /// Moves claims and blocks to their new names. Claims that were released since the moves were planned may have left blocks.
    fileprivate mutating func move(
        _ claims: [UniqueDefinition.Move], _ blocks: [UniqueDefinition.Move], in namespace: [UInt8]
    ) throws(RegistryError) {
        // Remove all old names first, because a new name can be the old one of another claim.
        var moved: [(name: ClaimName, record: ClaimRecord)] = []
        var blocks = blocks
        for move in claims {
            let name = ClaimName(namespace, move.from)
            guard let record = claim(name) else {
                blocks.append(move)
                continue
            }
            set(name, nil as ClaimRecord?)
            moved.append((ClaimName(namespace, move.to), record))
        }
        for (name, record) in moved {
            guard claim(name) == nil else {
                throw RegistryError(.exists, "two claims would have the name \(name)")
            }
            set(name, record)
        }
        var movedBlocks: [(name: ClaimName, block: ClaimBlock)] = []
        for move in blocks {
            let name = ClaimName(namespace, move.from)
            guard let block = block(name) else { continue }
            set(name, nil as ClaimBlock?)
            movedBlocks.append((ClaimName(namespace, move.to), block))
        }
        for (name, block) in movedBlocks { set(name, block.joined(with: self.block(name))) }
    }
}
