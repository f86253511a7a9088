public import MVCC
internal import Registries

/// Keeps values that look alike from having two claims.
extension ClaimChanges {
    /// Another claim that has a form in common with the value of the step.
    mutating func lookalike(of step: ClaimStep, in namespace: UniqueNamespace) -> Claim? {
        guard namespace.policy.steps.contains(.lookalike) else { return nil }
        let forms = NameForms(value: step.name.value, lookalikes: step.lookalikes)
        let time = registry.time
        return forms.lookalike(in: step.name.namespace, at: time) { self[$0].map { ($0.value, $0.lease) } }
    }
}

extension NameForms {
    /// The claim of another value that has one of these forms, and has not ended.
    ///
    /// - Parameter read: reads a key.
    public func lookalike(
        in namespace: [UInt8], at time: UInt64, read: ([UInt8]) -> (value: [UInt8], lease: LeaseID)?
    ) -> Claim? {
        func claim(_ value: [UInt8]) -> Claim? {
            let name = ClaimName(namespace, value)
            guard value != self.value, let stored = read(name.claimKey) else { return nil }
            let record = ClaimRecord(stored.value, under: value, lease: stored.lease)
            return record.isOver(at: time) ? nil : Claim(name, record)
        }
        func indexed(_ form: [UInt8]) -> Claim? {
            read(ClaimName(namespace, form).lookalikeKey).flatMap { claim($0.value) }
        }
        for form in lookalikes { if let other = claim(form) ?? indexed(form) { return other } }
        return indexed(value)
    }
}
