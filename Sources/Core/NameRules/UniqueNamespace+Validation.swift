public import Registries

extension UniqueNamespace {
    /// The form to store. Rejects invalid rules. A ``NamespaceUpdate`` runs this in its entry, so the result can change only with a feature level.
    ///
    /// - Parameter old: the policy that it replaces.
    /// - Parameter isExported: whether names were claimed under this policy elsewhere, so that it must stay as it is.
    public func validated(replacing old: NamingPolicy?, isExported: Bool = false) throws(RegistryError) -> Self {
        func require(_ condition: Bool, _ rule: String) throws(RegistryError) {
            if !condition { throw RegistryError(.policyRejected, rule) }
        }
        try require(
            policy.bytesMin <= policy.bytesMax && policy.bytesMax <= UniqueLimits.valueBytesMax,
            "bytes_min and bytes_max must be at most \(UniqueLimits.valueBytesMax), and bytes_min not above bytes_max")
        try require(
            policy.allowed.allSatisfy { (0x20...0x7E).contains($0) },
            "allowed can list only printable ASCII characters; with the step unicode also scripts, as in Latin,0-9")
        try require(
            policy.allowed.count <= UniqueLimits.allowedBytesMax,
            "allowed can have \(UniqueLimits.allowedBytesMax) characters; use ranges such as a-z")
        try require(
            claimsPerOwnerMax <= UniqueLimits.claimsPerOwnerMax,
            "claims_per_owner_max must be at most \(UniqueLimits.claimsPerOwnerMax)")
        try require(claimsPerOwnerMax == 0 || indexesOwners, "claims_per_owner_max requires indexes_owners")
        try require(
            quarantineMilliseconds <= UniqueLimits.millisecondsMax,
            "quarantine_milliseconds must be at most \(UniqueLimits.millisecondsMax)")
        try require(
            policy.reserved.count <= UniqueLimits.reservedBytesMax,
            "reserved words can have \(UniqueLimits.reservedBytesMax) bytes together")
        try require(
            policy.steps.contains(.email) || policy.steps.isDisjoint(with: [.withoutTag, .withoutDots]),
            "the steps email-without-tag and email-without-dots require the step email")
        var valid = self
        valid.policy = NamingPolicy(
            steps: isExported ? policy.steps : policy.steps.completed(after: old?.steps ?? []), allowed: policy.allowed,
            bytesMin: policy.bytesMin, bytesMax: policy.bytesMax, reserved: policy.reserved)
        if let problem = valid.policy.problem { throw RegistryError(.policyRejected, problem) }
        // A stored word that had no effect before may stay.
        let known = Set(old?.ineffectiveWords ?? [])
        guard !isExported, let word = valid.policy.ineffectiveWords.first(where: { !known.contains($0) }) else {
            return valid
        }
        throw RegistryError(
            .policyRejected,
            "the reserved word \(String(decoding: word, as: UTF8.self)) would have no effect, because the steps reject it: reserve only whole names, and remove others with --unreserve"
        )
    }
}

extension NamingPolicy.Steps {
    /// Adds `lowercase` to a new email policy: mail servers ignore case, so `Ann@` and `ann@` must have one owner. A
    /// namespace that already distinguishes them keeps doing so, because they may have two owners.
    fileprivate func completed(after old: Self) -> Self {
        return keepsCaseOfAddresses && !old.keepsCaseOfAddresses ? union(.lowercase) : self
    }

    private var keepsCaseOfAddresses: Bool { contains(.email) && isDisjoint(with: [.lowercase, .unicode]) }
}

extension NamingPolicy {
    /// The reserved words that no name can be equal to.
    fileprivate var ineffectiveWords: [[UInt8]] {
        reserved.split(separator: UInt8(ascii: "\n")).map(Array.init).filter { (try? normalised($0)) == nil }
    }
}
