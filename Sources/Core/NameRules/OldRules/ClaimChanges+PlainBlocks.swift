internal import MVCC
internal import OldRules
internal import Registries

/// Below ``OldFeature/nameRules`` a form has one block, which stands for all reasons.
extension ClaimChanges {
    var hasNameRules: Bool { registry.allows(.nameRules) }

    /// Executes a step that blocks or unblocks.
    mutating func changePlainBlocks(_ step: ClaimStep) throws(RegistryError) {
        if case .block(let milliseconds) = step.action {
            return replaceBlocks(of: step, by: ClaimBlock(until: milliseconds == 0 ? 0 : time(in: milliseconds)))
        }
        guard block(step.name) != nil else { throw RegistryError(.notFound, "\(step.name) is not blocked") }
        replaceBlocks(of: step, by: nil)
    }

    mutating func replaceBlocks(of step: ClaimStep, by block: ClaimBlock?) {
        for form in [step.name.value] + step.lookalikes { set(step.name.with(form), block) }
        if block != nil { lookalikeBlocks += step.lookalikes.count }
    }

    /// - Parameter current: the owner's claim in another spelling, whose forms are not checked.
    mutating func checkPlainBlocks(against step: ClaimStep, after current: ClaimRecord?) throws(RegistryError) {
        let newForms = current.map { current in step.lookalikes.filter { !current.lookalikes.contains($0) } }
        for form in newForms ?? [step.name.value] + step.lookalikes {
            guard let block = block(step.name.with(form))?.reasons[0],
                block.formerOwner != step.owner || block.formerOwner.isEmpty
            else { continue }
            let end = block.until / 1_000_000
            let reason =
                block.until == 0
                ? "\(step.name) is blocked for good" : "\(step.name) is blocked until \(end) ms of cluster time"
            throw RegistryError(.quarantined, reason, current: Int64(clamping: end))
        }
    }

    mutating func addPlainQuarantine(of name: ClaimName, after record: ClaimRecord, in namespace: UniqueNamespace) {
        guard namespace.quarantineMilliseconds > 0 else { return }
        let quarantine = ClaimBlock(until: time(in: namespace.quarantineMilliseconds), formerOwner: record.owner)
        set(name, quarantine.joined(with: block(name)))
        // During a standstill, the step `lookalike` may be about to be added to the policy.
        guard namespace.policy.steps.contains(.lookalike) || namespace.standsStillUntil > registry.time else { return }
        add(quarantine, to: record.lookalikes, of: name)
    }

    /// Only the forms that the new spelling lacks go into quarantine.
    mutating func addPlainQuarantine(ofSpelling old: ClaimRecord, after step: ClaimStep, in namespace: UniqueNamespace)
    {
        guard namespace.quarantineMilliseconds > 0 else { return }
        let block = ClaimBlock(until: time(in: namespace.quarantineMilliseconds), formerOwner: step.owner)
        add(block, to: old.lookalikes.filter { !step.lookalikes.contains($0) }, of: step.name)
    }

    /// Adds a block to these forms of a value.
    mutating func add(_ block: ClaimBlock, to forms: [[UInt8]], of name: ClaimName) {
        for name in forms.map(name.with) { set(name, block.joined(with: self.block(name))) }
        lookalikeBlocks += forms.count
    }
}

extension ClaimBlock {
    func joined(with other: ClaimBlock?) -> Self {
        guard var other else { return self }
        if isPlain, other.isPlain { return Self([reasons[0].joined(with: other.reasons[0])]) ?? self }
        for reason in reasons { other.add(reason) }
        return other
    }
}
