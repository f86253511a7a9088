internal import MVCC
package import Registries

/// Blocks and quarantines. Each lasts for its own time, whatever else happens to the name.
extension ClaimChanges {
    /// Stores a reason under all forms of its name; under the name itself if the policy has none for it.
    package mutating func add(_ reason: ClaimBlock.Reason, of name: ClaimName, _ policy: NamingPolicy) {
        let forms = policy.forms(of: reason, under: name.value)
        for name in forms.map(name.with) {
            var block = block(name) ?? ClaimBlock([reason])
            block?.add(reason)
            set(name, block)
        }
        lookalikeBlocks += forms.count - 1
    }

    package mutating func remove(_ reason: ClaimBlock.Reason, from forms: [[UInt8]], of name: ClaimName) {
        for name in forms.map(name.with) {
            let others = block(name)?.reasons.filter { $0.name != reason.name || $0.formerOwner != reason.formerOwner }
            set(name, ClaimBlock(others ?? []))
        }
    }

    /// The reasons for the value itself, without those for values that look like it.
    private mutating func ownReasons(_ name: ClaimName, _ policy: NamingPolicy) -> [ClaimBlock.Reason] {
        block(name)?.reasons.filter { policy.forms(of: $0, under: name.value)[0] == name.value } ?? []
    }

    /// The forms of one namespace, and their hidden ones if an erasure has left any there.
    private func withHidden(_ forms: [ClaimName]) -> [ClaimName] {
        guard let first = forms.first, registry.store.count(.prefix(ClaimName.hiddenBlocks(in: first.namespace))) > 0
        else { return forms }
        return forms + forms.map(\.hidden)
    }

    /// Ends the blocks of a value, or else its quarantines.
    mutating func unblock(_ step: ClaimStep, _ policy: NamingPolicy) throws(RegistryError) {
        let own = withHidden([step.name]).flatMap { ownReasons($0, policy) }
        guard !own.isEmpty else { throw RegistryError(.notFound, "\(step.name) is not blocked") }
        let blocks = own.filter(\.formerOwner.isEmpty)
        for reason in blocks.isEmpty ? own : blocks {
            let names = reason.name.isEmpty ? withHidden(([step.name.value] + step.lookalikes).map(step.name.with)) : []
            remove(reason, from: names.map(\.value) + policy.forms(of: reason, under: step.name.value), of: step.name)
        }
    }

    /// Gives the owner of a claim the quarantines of earlier owners that cover it. Otherwise it could not claim the value again.
    mutating func passQuarantines(covering name: ClaimName, to record: ClaimRecord, _ policy: NamingPolicy) {
        for name in withHidden(((try? policy.forms(of: record.original))?.all ?? []).map(name.with)) {
            for var reason in block(name)?.reasons ?? []
            where !reason.formerOwner.isEmpty && !reason.isOf(record.owner, name) {
                remove(reason, from: [name.value] + policy.forms(of: reason, under: name.value), of: name)
                reason.formerOwner =
                    ClaimName.isHidden(name.value) ? name.with(record.owner).hidden.value : record.owner
                add(reason, of: name, policy)
            }
        }
    }

    /// All reasons that cover a value with these look-alike forms.
    mutating func reasons(against name: ClaimName, _ lookalikes: [[UInt8]], _ policy: NamingPolicy)
        throws(RegistryError) -> [ClaimBlock.Reason]
    {
        let forms = NameForms(value: name.value, lookalikes: lookalikes)
        let found = forms.blocks(
            in: name.namespace, policy, at: registry.time, read: { self[$0]?.value },
            hasPrefix: { hasBlock(withPrefix: $0) })
        guard let found else {
            throw RegistryError(.quarantined, "\(name) resembles too many names that are blocked or in quarantine")
        }
        return found
    }

    /// Throws if the owner of the step cannot claim its value. What covers the owner's present spelling does not count.
    mutating func checkReasons(against step: ClaimStep, after current: ClaimRecord?, _ policy: NamingPolicy)
        throws(RegistryError)
    {
        guard hasNameRules else { return try checkPlainBlocks(against: step, after: current) }
        var found = try reasons(against: step.name, step.lookalikes, policy).filter { !$0.isOf(step.owner, step.name) }
        if let current, !found.isEmpty {
            let known = try reasons(against: step.name, current.lookalikes, policy)
            found.removeAll(where: known.contains)
        }
        guard let longest = found.max(by: { $0.end < $1.end }) else { return }
        throw RegistryError(
            .quarantined, "\(step.name) \(longest.text(at: registry.time))",
            current: Int64(clamping: longest.until / 1_000_000))
    }

    mutating func quarantine(_ name: ClaimName, after record: ClaimRecord, in namespace: UniqueNamespace) {
        guard hasNameRules else { return addPlainQuarantine(of: name, after: record, in: namespace) }
        if !namespace.isConverting { passQuarantines(covering: name, to: record, namespace.policy) }
        guard namespace.quarantineMilliseconds > 0 else { return }
        let until = time(in: namespace.quarantineMilliseconds)
        add(.init(name: record.original, until: until, formerOwner: record.owner), of: name, namespace.policy)
    }
}

extension NamingPolicy {
    /// The forms under which a reason is stored, its normalised value first.
    ///
    /// - Parameter form: one under which it is stored now. It stands in for a name that is unknown.
    public func forms(of reason: ClaimBlock.Reason, under form: [UInt8]) -> [[UInt8]] {
        let name = reason.name.isEmpty ? form : reason.name
        if ClaimName.isHidden(name) { return ClaimName.hiddenForms(in: name) }
        return (try? forms(of: name))?.all ?? [name]
    }
}
