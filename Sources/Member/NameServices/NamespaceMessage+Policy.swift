internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import ServiceCore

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

    /// The rules as they are given, before they are validated.
    func rules() throws(RequestError) -> UniqueNamespace {
        guard ClaimName.isNamespace(Array(name.utf8)) else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a namespace name must have 1 to \(UniqueLimits.namespaceBytesMax) letters, digits, '.', '_' and '-'"
            )
        }
        var policy = NamingPolicy(
            allowed: Array(allowed.utf8), bytesMin: max(Int(bytesMin), 1),
            bytesMax: bytesMax == 0 ? UniqueLimits.valueBytesMax : Int(bytesMax), reserved: try Self.lines(reserved))
        policy.steps = try Self.steps(steps)
        return UniqueNamespace(
            version: version, claimsMax: claimsMax, claimsPerOwnerMax: claimsPerOwnerMax,
            quarantineMilliseconds: quarantineMilliseconds, hidesOwners: hidesOwners, ownersAreUsers: ownersAreUsers,
            indexesOwners: indexesOwners, policy: policy)
    }

    fileprivate static func lines(_ words: [String]) throws(RequestError) -> [UInt8] {
        let lines = Array(words.joined(separator: "\n").utf8)
        guard lines.count <= UniqueLimits.reservedBytesMax,
            !words.contains(where: { $0.isEmpty || $0.utf8.contains(where: "\r\n".utf8.contains) })
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: reserved words must not be empty or contain line breaks, and can have \(UniqueLimits.reservedBytesMax) bytes together"
            )
        }
        return lines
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
        return steps
    }
}

extension NamespaceUpdate {
    init(_ given: NamespaceMessage, _ request: UpdateNamespaceRequest) throws(RequestError) {
        let rules: [(rule: Rule, name: String, isGiven: Bool)] = [
            (.steps, "steps", !given.steps.isEmpty), (.allowed, "allowed", !given.allowed.isEmpty),
            (.bytesMin, "bytes_min", given.bytesMin > 0), (.bytesMax, "bytes_max", given.bytesMax > 0),
            (.reserved, "reserved", false), (.claimsMax, "claims_max", given.claimsMax > 0),
            (.claimsPerOwnerMax, "claims_per_owner_max", given.claimsPerOwnerMax > 0),
            (.quarantine, "quarantine_milliseconds", given.quarantineMilliseconds > 0),
            (.hidesOwners, "hides_owners", given.hidesOwners),
            (.ownersAreUsers, "owners_are_users", given.ownersAreUsers),
            (.indexesOwners, "indexes_owners", given.indexesOwners),
        ]
        _ = try ClearedLimits(request.clear, of: rules.map(\.name))
        guard given.version == 0 else {
            throw RequestError(.invalidArgument, "holdfast: an update has no version: use Define to replace one")
        }
        let named = rules.filter { $0.isGiven || request.clear.contains($0.name) }.map(\.rule)
        self.init(
            Array(given.name.utf8), Set(named), of: try given.rules(),
            unreserved: try NamespaceMessage.lines(request.unreserve))
    }
}
