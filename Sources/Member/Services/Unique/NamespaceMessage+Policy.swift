#if Mutations
    internal import Mutations
#endif

internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI

/// Converts namespaces between the form for clients and the stored form.
extension NamespaceMessage {
    init(_ name: [UInt8], _ namespace: UniqueNamespace) {
        self.init()
        self.name = String(decoding: name, as: UTF8.self)
        version = namespace.version
        steps = NamingPolicy.Steps.named.filter { namespace.policy.steps.contains($0.step) }.map(\.name)
        allowed = String(decoding: namespace.policy.allowed, as: UTF8.self)
        bytesMin = UInt32(namespace.policy.bytesMin)
        bytesMax = UInt32(namespace.policy.bytesMax)
        reserved = namespace.policy.reserved.split(separator: UInt8(ascii: "\n")).map {
            String(decoding: $0, as: UTF8.self)
        }
        claimsMax = namespace.claimsMax
        claimsPerOwnerMax = namespace.claimsPerOwnerMax
        quarantineMilliseconds = namespace.quarantineMilliseconds
        hidesOwners = namespace.hidesOwners
        ownersAreUsers = namespace.ownersAreUsers
        indexesOwners = namespace.indexesOwners
        unicodeVersion = String(decoding: namespace.policy.unicodeVersion, as: UTF8.self)
    }

    /// The stored form of the namespace. Rejects invalid settings.
    ///
    /// - Parameter old: the policy that it replaces.
    /// - Parameter isExported: whether names were claimed under this policy elsewhere, so that it must stay as it is.
    func namespace(replacing old: NamingPolicy?, isExported: Bool) throws(RequestError) -> UniqueNamespace {
        func require(_ condition: Bool, _ rule: String) throws(RequestError) {
            if !condition { throw RequestError(.invalidArgument, "holdfast: \(rule)") }
        }
        try require(
            ClaimName.isNamespace(Array(name.utf8)),
            "a namespace name must have 1 to \(UniqueLimits.namespaceBytesMax) letters, digits, '.', '_' and '-'")
        let most = bytesMax == 0 ? UniqueLimits.valueBytesMax : Int(bytesMax)
        try require(
            max(Int(bytesMin), 1) <= most && most <= UniqueLimits.valueBytesMax,
            "bytes_min and bytes_max must be at most \(UniqueLimits.valueBytesMax), and bytes_min not above bytes_max")
        try require(
            allowed.utf8.allSatisfy { (0x20...0x7E).contains($0) },
            "allowed can list only printable ASCII characters; with the step unicode also scripts, as in Latin,0-9")
        try require(
            allowed.utf8.count <= UniqueLimits.allowedBytesMax,
            "allowed can have \(UniqueLimits.allowedBytesMax) characters; use ranges such as a-z")
        try require(
            claimsPerOwnerMax <= UniqueLimits.claimsPerOwnerMax,
            "claims_per_owner_max must be at most \(UniqueLimits.claimsPerOwnerMax)")
        try require(claimsPerOwnerMax == 0 || indexesOwners, "claims_per_owner_max requires indexes_owners")
        try require(
            quarantineMilliseconds <= UniqueLimits.millisecondsMax,
            "quarantine_milliseconds must be at most \(UniqueLimits.millisecondsMax)")
        let words = reserved.joined(separator: "\n")
        try require(
            words.utf8.count <= UniqueLimits.reservedBytesMax
                && !reserved.contains { $0.isEmpty || $0.utf8.contains(where: "\r\n".utf8.contains) },
            "reserved words must not be empty or contain line breaks, and can have \(UniqueLimits.reservedBytesMax) bytes together"
        )
        let given = try Self.steps(steps)
        let policy = NamingPolicy(
            steps: isExported ? given : given.completed(after: old?.steps ?? []), allowed: Array(allowed.utf8),
            bytesMin: max(Int(bytesMin), 1), bytesMax: most,
            reserved: Array(words.utf8))
        if let problem = policy.problem { throw RequestError(.invalidArgument, "holdfast: \(problem)") }
        // A stored word that had no effect before may stay.
        let known = Set(old?.ineffectiveWords ?? [])
        if !isExported, let word = policy.ineffectiveWords.first(where: { !known.contains($0) }) {
            throw RequestError(
                .invalidArgument,
                "holdfast: the reserved word \(String(decoding: word, as: UTF8.self)) would have no effect, because the steps reject it: reserve only whole names, and remove others with --unreserve"
            )
        }
        return UniqueNamespace(
            version: version, claimsMax: claimsMax, claimsPerOwnerMax: claimsPerOwnerMax,
            quarantineMilliseconds: quarantineMilliseconds, hidesOwners: hidesOwners, ownersAreUsers: ownersAreUsers,
            indexesOwners: indexesOwners, policy: policy)
    }

    private static func steps(_ names: [String]) throws(RequestError) -> NamingPolicy.Steps {
        var steps: NamingPolicy.Steps = []
        for name in names {
            guard let known = NamingPolicy.Steps.named.first(where: { $0.name == name }) else {
                let offered = NamingPolicy.Steps.named.map(\.name).joined(separator: ", ")
                throw RequestError(
                    .unimplemented,
                    "holdfast: unknown step \(name); supported steps: \(offered)"
                )
            }
            steps.insert(known.step)
        }
        guard steps.contains(.email) || steps.isDisjoint(with: [.withoutTag, .withoutDots]) else {
            throw RequestError(
                .invalidArgument, "holdfast: the steps email-without-tag and email-without-dots require the step email")
        }
        return steps
    }
}

extension NamingPolicy.Steps {
    /// Mail servers ignore case, so `Ann@` and `ann@` must have one owner. A namespace that tells them apart already keeps doing so,
    /// because they may have two.
    fileprivate func completed(after old: Self) -> Self {
        #if Mutations
            if keepsCaseOfAddresses, hasMutation(.emailKeepsCase) { return self }
        #endif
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
