internal import Bytes
internal import MVCC
package import Registries
internal import TopicRules

extension UniqueCommand {
    package func decide(in registry: RegistryView) -> RegistryDecision<UniqueResult> {
        switch self {
        case .change(let steps): Self.change(steps, in: registry)
        case .submit(let steps, let topic): Self.submit(steps, outcome: topic, in: registry)
        case .allocate(let sequence, let count): Self.allocate(count, of: sequence, in: registry)
        case .define(let definition): definition.decide(in: registry)
        case .update(let update): update.decide(in: registry)
        case .redefine(let definition, let count): definition.decide(in: registry, converting: count)
        case .resume(let name, let version): Self.resume(name, version, in: registry)
        case .convert(let name, let count): Self.convert(count, of: name, in: registry)
        case .remove(let name, let isForced): Self.remove(name, isForced: isForced, in: registry)
        case .standStill(let name, let version): Self.standStill(name, version, in: registry)
        case .index(let name, let standstill, let forms): Self.index(forms, of: name, since: standstill, in: registry)
        }
    }

    private static func change(_ steps: [ClaimStep], in registry: RegistryView) -> RegistryDecision<UniqueResult> {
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
        return .done(draft.operations, .claims(claims))
    }

    /// Publishes the outcome in the order of the log, together with the changes.
    private static func submit(
        _ steps: [ClaimStep], outcome topic: Topic, in registry: RegistryView
    ) -> RegistryDecision<UniqueResult> {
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
            if case .claims(let claims) = result { outcome.claims = claims }
        }
        let offset = registry.append([outcome.encoded], to: topic, tail, &changes)
        return .done(changes, .submitted(offset))
    }

    private static func allocate(
        _ count: UInt64, of sequence: [UInt8], in registry: RegistryView
    ) -> RegistryDecision<UniqueResult> {
        let key = ClaimName.sequenceKey(sequence)
        let last = lastNumber(of: registry[key], in: registry.store)
        let (next, isOver) = last.addingReportingOverflow(count)
        guard !isOver, next <= UInt64(Int64.max) else {
            return .rejected(RegistryError(.limit, "the sequence has not so many left", current: Int64(last)))
        }
        if let rejection = rejection(ofAdvancing: last, to: next, in: registry) { return .rejected(rejection) }
        var value: [UInt8] = []
        value.appendBigEndian(next)
        return .done([.put(PutOperation(key: key, value: value))], .allocated(last + 1))
    }

    /// Keeps a sequence behind the microseconds since 1970. A later history continues there, whichever backup it has.
    private static func rejection(ofAdvancing last: UInt64, to next: UInt64, in registry: RegistryView)
        -> RegistryError?
    {
        guard registry.allows(.timedSequences), let nanoseconds = registry.timeOfDay else { return nil }
        // No history begins within a millisecond of the last write of another one.
        let highest = nanoseconds / 1_000 + 1_000
        let inOneMinute = highest + 60_000_000
        // A sequence can be further ahead because of a wrong clock or an earlier release. It must not stop for that long.
        guard next > highest, last <= inOneMinute else { return nil }
        let rule = "a sequence must stay below the microseconds since 1970, or a restore could repeat its numbers"
        return next <= inOneMinute
            ? RegistryError(.busy, "\(rule); retry in a moment")
            : RegistryError(.limit, "\(rule); ask for fewer numbers", current: Int64(last))
    }

    /// The last allocated number of a sequence.
    ///
    /// After a restore or a takeover a sequence jumps to the history's first revision, which is a time in microseconds,
    /// because the earlier history may have allocated more, even in a sequence that the copy lacks. A sequence that is
    /// already higher jumps by the microseconds since its last use.
    private static func lastNumber(of sequence: KeyValue?, in store: StoreView) -> UInt64 {
        let last = sequence?.value.reduce(0 as UInt64) { $0 << 8 | UInt64($1) } ?? 0
        let used = sequence?.modified ?? .zero
        guard let first = TopicEnd.firstRevision(in: store), used < first else { return last }
        return last < first.number
            ? UInt64(first.number) : min(last, UInt64(Int64.max)) + UInt64(first.number - used.number)
    }

    private static func standStill(_ name: [UInt8], _ version: UInt64, in registry: RegistryView) -> RegistryDecision<
        UniqueResult
    > {
        do throws(RegistryError) {
            var namespace = try registry.namespace(name)
            try namespace.check(version)
            guard namespace.standsStillUntil <= registry.time else { throw UniqueNamespace.beingChanged }
            namespace.standsStillUntil = registry.time &+ UniqueLimits.standstillNanoseconds
            let put = PutOperation(key: ClaimName.namespaceKey(name), value: namespace.encoded)
            return .done([.put(put)], .namespace(version: namespace.version))
        } catch {
            return .rejected(error)
        }
    }

    private static func index(
        _ forms: [NameForms], of name: [UInt8], since standstill: Revision, in registry: RegistryView
    ) -> RegistryDecision<UniqueResult> {
        let key = ClaimName.namespaceKey(name)
        guard let stored = registry[key], stored.modified == standstill,
            case var namespace = UniqueNamespace(stored.value), namespace.standsStillUntil > registry.time,
            !namespace.isConverting
        else { return .rejected(UniqueNamespace.changedSinceScan) }
        var draft = ClaimChanges(registry)
        for forms in forms { draft.index(ClaimName(name, forms.value), as: forms.lookalikes) }
        // The key must change even if no time has passed, because its revision identifies the standstill.
        namespace.standsStillUntil = max(
            registry.time &+ UniqueLimits.standstillNanoseconds, namespace.standsStillUntil &+ 1)
        draft[key] = ClaimChanges.Kept(value: namespace.encoded)
        return .done(draft.operations, .namespace(version: namespace.version))
    }

    private static func resume(_ name: [UInt8], _ version: UInt64, in registry: RegistryView) -> RegistryDecision<
        UniqueResult
    > {
        guard var namespace = try? registry.namespace(name), namespace.version == version,
            namespace.standsStillUntil > registry.time, !namespace.isConverting
        else { return .done([], .namespace(version: 0)) }
        namespace.standsStillUntil = 0
        let put = PutOperation(key: ClaimName.namespaceKey(name), value: namespace.encoded)
        return .done([.put(put)], .namespace(version: version))
    }

    private static func convert(_ count: Int, of name: [UInt8], in registry: RegistryView) -> RegistryDecision<
        UniqueResult
    > {
        guard let conversion = PolicyConversion(of: name, in: registry.store),
            let namespace = try? registry.namespace(name)
        else { return .done([], .namespace(version: 0)) }
        var draft = ClaimChanges(registry)
        draft.advance(conversion, by: count, of: name, namespace)
        return .done(draft.operations, .namespace(version: namespace.version))
    }

    private static func remove(_ name: [UInt8], isForced: Bool, in registry: RegistryView) -> RegistryDecision<
        UniqueResult
    > {
        do throws(RegistryError) {
            let namespace = try registry.namespace(name)
            if !isForced, try !ClaimChanges(registry).isEmpty(name) {
                throw RegistryError(.exists, "the namespace has claims, blocks or quarantines")
            }
            var version: [UInt8] = []
            version.appendBigEndian(max(namespace.version, registry.removedVersion))
            var changes = [MVCC.Operation.put(PutOperation(key: ClaimName.removedVersionKey, value: version))]
            changes += registry.deletingContents(of: name)
            for key in [ClaimName.conversionKey(name), ClaimName.namespaceKey(name)] {
                changes.append(.deleteRange(DeleteRangeOperation(KeyRange(key: key))))
            }
            return .done(changes, .namespace(version: 0))
        } catch {
            return .rejected(error)
        }
    }
}
