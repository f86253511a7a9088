internal import MVCC
internal import OldRules
internal import Registries

/// The rules for each step. A step that fails changes nothing.
extension ClaimChanges {
    /// Executes a step, and returns the resulting claim.
    mutating func take(_ step: ClaimStep, in namespace: UniqueNamespace) throws(RegistryError) -> Claim? {
        switch step.action {
        case .claim(let original, let terms, let metadata):
            return try claim(step, original, terms, metadata, in: namespace)
        case .claimFree(let others, let terms, let metadata):
            for value in [step.name.value] + others {
                var next = step
                next.name.value = value
                guard claim(next.name) == nil, block(next.name) == nil, lookalike(of: next, in: namespace) == nil
                else { continue }
                if hasNameRules, try !reasons(against: next.name, next.lookalikes, namespace.policy).isEmpty {
                    continue
                }
                return try claim(next, value, terms, metadata, in: namespace)
            }
            throw RegistryError(
                .taken, "none of \(others.count + 1) values that were drawn is free: have more characters drawn")
        case .confirm(let terms):
            var record = try own(step, in: namespace)
            try set(terms, in: &record, namespace)
            return keep(step.name, record)
        case .release:
            try release(step, in: namespace)
            return nil
        case .rename(let value, let original, let terms, let metadata):
            let before = self
            // Another spelling of the same value is not another claim.
            let old = try own(step, in: namespace)
            if value != step.name.value { try release(step, in: namespace) }
            var next = step
            next.name.value = value
            do throws(RegistryError) {
                return try claim(next, original, terms, metadata, in: namespace, renaming: keepsTerms ? old : nil)
            } catch {
                undo(to: before)
                throw error
            }
        case .transfer(let receiver):
            var record = try own(step, in: namespace)
            guard receiver != record.owner else { return Claim(step.name, record) }
            // The receiver must be allowed to claim the value itself, and the value counts towards its limit.
            try checkUser(receiver, in: namespace)
            // The former owner could no longer use its lease if another user's claim were attached to it.
            guard !namespace.ownersAreUsers || registry.user.isEmpty || record.lease == .none else {
                throw RegistryError(.notOwner, "the claim has its owner's lease: confirm it without that first")
            }
            try checkRoom(for: receiver, in: namespace, step.name.namespace)
            record.owner = receiver
            record.token = registry.revision
            if hasNameRules { passQuarantines(covering: step.name, to: record, namespace.policy) }
            return keep(step.name, record)
        case .block where !hasNameRules, .unblock where !hasNameRules:
            try changePlainBlocks(step)
            return nil
        case .block(let milliseconds):
            let until = milliseconds == 0 ? 0 : time(in: milliseconds)
            add(.init(name: step.name.value, until: until), of: step.name, namespace.policy)
            return nil
        case .blockAsWritten(let original, let milliseconds):
            let until = milliseconds == 0 ? 0 : time(in: milliseconds)
            add(.init(name: original, until: until, formerOwner: step.owner), of: step.name, namespace.policy)
            return nil
        case .unblock:
            try unblock(step, namespace.policy)
            return nil
        }
    }

    private var keepsTerms: Bool {
        return hasNameRules
    }

    /// A reservation that is sent again must not undo a confirmation with a lease or a later end.
    private var reservationsOnlyExtend: Bool {
        return hasNameRules
    }

    private mutating func release(_ step: ClaimStep, in namespace: UniqueNamespace) throws(RegistryError) {
        let record = try own(step, in: namespace)
        set(step.name, nil as ClaimRecord?)
        quarantine(step.name, after: record, in: namespace)
    }

    /// - Parameter old: the claim that is renamed. What the step leaves out is taken from it. The owner's claim of the new value keeps its metadata.
    private mutating func claim(
        _ step: ClaimStep, _ original: [UInt8], _ terms: ClaimStep.Terms, _ metadata: [UInt8],
        in namespace: UniqueNamespace, renaming old: ClaimRecord? = nil
    ) throws(RegistryError) -> Claim {
        let isRestored = step.options.contains(.restores)
        if !isRestored { try checkUser(step.owner, in: namespace) }
        let keepsMetadata = hasNameRules && metadata.isEmpty && !step.options.contains(.replacesMetadata)
        if let current = claim(step.name) {
            guard current.owner == step.owner else { throw taken(step.name, current, in: namespace) }
            if step.lookalikes != current.lookalikes { try respell(current, step, in: namespace) }
            var record = current
            record.original = original
            record.lookalikes = step.lookalikes
            if !keepsMetadata { record.metadata = metadata }
            guard !staysConfirmed(current) else { return keep(step.name, record) }
            if let old { try merge(termsOf: old, into: &record, step.name) }
            let extends = old == nil && terms.milliseconds != 0 && reservationsOnlyExtend
            try set(terms, in: &record, namespace, keepsOthers: old != nil || extends)
            if extends {
                record.expires =
                    current.lease != .none && current.expires == 0 ? 0 : max(current.expires, record.expires)
            }
            return keep(step.name, record)
        }
        try checkLookalikes(step, in: namespace)
        try checkReasons(against: step, after: nil, namespace.policy)
        // A rename adds no claim, so it works also above a limit that was lowered.
        if !isRestored, old == nil { try checkLimits(step, in: namespace) }
        var record = ClaimRecord(owner: step.owner, token: registry.revision, original: original, metadata: metadata)
        record.isIndexed = namespace.indexesOwners
        record.lookalikes = step.lookalikes
        if let old {
            (record.lease, record.expires) = (old.lease, old.expires)
            if keepsMetadata { record.metadata = old.metadata }
        }
        try set(terms, in: &record, namespace, keepsOthers: old != nil)
        if !hasNameRules { replaceBlocks(of: step, by: nil) }
        return keep(step.name, record)
    }

    /// Two claims of an owner become one, which must not end before either of them.
    private func merge(termsOf old: ClaimRecord, into record: inout ClaimRecord, _ name: ClaimName)
        throws(RegistryError)
    {
        guard old.lease == record.lease || (old.lease == .none && old.expires == 0) else {
            throw RegistryError(
                .exists, "the owner has \(name) already, with another lease: release one of the two names")
        }
        record.lease = old.lease
        record.expires = old.expires == 0 || record.expires == 0 ? 0 : max(old.expires, record.expires)
    }

    /// Another spelling may look like other values. The earlier one goes into quarantine.
    private mutating func respell(_ current: ClaimRecord, _ step: ClaimStep, in namespace: UniqueNamespace)
        throws(RegistryError)
    {
        try checkLookalikes(step, in: namespace)
        try checkReasons(against: step, after: current, namespace.policy)
        guard namespace.policy.steps.contains(.lookalike) else { return }
        guard hasNameRules else { return addPlainQuarantine(ofSpelling: current, after: step, in: namespace) }
        quarantine(step.name, after: current, in: namespace)
    }

    private mutating func checkLimits(_ step: ClaimStep, in namespace: UniqueNamespace) throws(RegistryError) {
        try checkRoom(for: step.owner, in: namespace, step.name.namespace)
        guard isFull(namespace, step.name.namespace) else { return }
        throw RegistryError(
            .limit, "the namespace has \(namespace.claimsMax) claims, and no room for more",
            current: Int64(clamping: namespace.claimsMax))
    }

    private mutating func checkLookalikes(_ step: ClaimStep, in namespace: UniqueNamespace) throws(RegistryError) {
        guard let other = lookalike(of: step, in: namespace) else { return }
        let owner = namespace.hidesOwners ? "another owner" : String(decoding: other.record.owner, as: UTF8.self)
        let token = other.record.token.number
        throw RegistryError(
            .taken, "\(step.name) looks like \(other.name), which belongs to \(owner) since revision \(token)",
            current: token)
    }

    /// A reservation that is sent again must not undo its confirmation. Only `confirm` gives a permanent claim an end.
    private func staysConfirmed(_ record: ClaimRecord) -> Bool {
        guard record.expires == 0, record.lease == .none, registry.allows(.lastingConfirmations) else { return false }
        return true
    }

    /// Claims that have ended do not count towards the limit, even if they are still stored.
    private func isFull(_ namespace: UniqueNamespace, _ name: [UInt8]) -> Bool {
        guard namespace.claimsMax > 0 else { return false }
        let there = count(.prefix(ClaimName.claims(in: name)))
        return there >= namespace.claimsMax && there - countEnded(in: name) >= namespace.claimsMax
    }

    /// More than the claims with an end, and more than the blocks, that one entry can add.
    static let clearedAtOnce = 2 * UniqueLimits.stepsMax

    private mutating func keep(_ name: ClaimName, _ record: ClaimRecord) -> Claim {
        set(name, record)
        return Claim(name, record)
    }

    /// The claim of the step's owner. Throws if the owner does not have it, or if it has ended.
    private mutating func own(_ step: ClaimStep, in namespace: UniqueNamespace) throws(RegistryError) -> ClaimRecord {
        try checkUser(step.owner, in: namespace)
        guard let record = record(step.name) else {
            throw RegistryError(
                step.token == 0 ? .notFound : .expired, "nobody has \(step.name), or it has ended")
        }
        guard !record.isOver(at: registry.time) else {
            throw RegistryError(
                .expired, "the reservation of \(step.name) has ended",
                current: Int64(clamping: record.expires / 1_000_000))
        }
        guard record.owner == step.owner else {
            throw RegistryError(
                .notOwner, "\(step.name) belongs to somebody else since revision \(record.token.number)",
                current: record.token.number)
        }
        guard step.token == 0 || step.token == record.token.number else {
            throw RegistryError(
                .staleToken, "\(step.name) has token \(record.token.number); token \(step.token) is not good",
                current: record.token.number)
        }
        return record
    }

    private func taken(_ name: ClaimName, _ current: ClaimRecord, in namespace: UniqueNamespace) -> RegistryError {
        let owner = namespace.hidesOwners ? "somebody else" : String(decoding: current.owner, as: UTF8.self)
        return RegistryError(
            .taken, "\(name) belongs to \(owner) since revision \(current.token.number)", current: current.token.number)
    }

    private func checkUser(_ owner: [UInt8], in namespace: UniqueNamespace) throws(RegistryError) {
        guard namespace.ownersAreUsers, !registry.user.isEmpty, registry.user.utf8 != owner else { return }
        // The user root acts for any owner, to import names, transfer them, or release those of a deleted user.
        if hasNameRules, registry.user == .root { return }
        throw RegistryError(.notOwner, "users of this namespace claim in their own names only")
    }

    private mutating func checkRoom(
        for owner: [UInt8], in namespace: UniqueNamespace, _ name: [UInt8]
    ) throws(RegistryError) {
        let most = Int(clamping: min(namespace.claimsPerOwnerMax, UInt64(UniqueLimits.claimsPerOwnerMax)))
        guard most > 0, hasClaims(owner, in: name, most: most) else { return }
        throw RegistryError(
            .limit, "the owner has \(most) claims in this namespace, which is the limit", current: Int64(clamping: most)
        )
    }

    private func checkRoom(in lease: LeaseID) throws(RegistryError) {
        if registry.allows(.sweeps) {
            let most = UniqueLimits.keysPerLeaseMax
            guard registry.leases.attached.count(of: lease, in: .prefix(ClaimName.root)) >= most else { return }
            throw RegistryError(
                .limit, "the names of the lease have their maximum of \(most) keys; use another lease",
                current: Int64(most))
        }
        let most = UniqueLimits.formerKeysPerLeaseMax
        guard registry.leases.attached.count(of: lease) >= most else { return }
        throw RegistryError(
            .limit, "the lease has \(most) keys, too many to get a claim; use another", current: Int64(most))
    }

    /// - Parameter keepsOthers: whether the record keeps its lease, or its end, if the terms have none.
    private mutating func set(
        _ terms: ClaimStep.Terms, in record: inout ClaimRecord, _ namespace: UniqueNamespace, keepsOthers: Bool = false
    ) throws(RegistryError) {
        if terms.lease != .none, terms.lease != record.lease {
            try checkRoom(in: terms.lease)
            // When the lease ends, it leaves a block, which has an end itself.
            if namespace.quarantineMilliseconds > 0 { hasEndings = true }
        }
        if terms.lease != .none || !keepsOthers { record.lease = terms.lease }
        if terms.milliseconds != 0 {
            record.expires = time(in: terms.milliseconds)
        } else if !keepsOthers {
            record.expires = 0
        }
    }

    func time(in milliseconds: UInt64) -> UInt64 {
        registry.time &+ min(milliseconds, UniqueLimits.millisecondsMax) * 1_000_000
    }
}
