internal import Bytes
internal import MVCC
public import Registries

/// A change of some rules of a namespace. It creates the namespace if that is missing.
public struct NamespaceUpdate: Hashable, Sendable {
    public enum Rule: UInt8, CaseIterable, Sendable {
        case steps, allowed, bytesMin, bytesMax, reserved, claimsMax, claimsPerOwnerMax, quarantine
        case hidesOwners, ownersAreUsers, indexesOwners
    }

    public var name: [UInt8]
    /// The rules that change.
    public var named: Set<Rule>
    /// Their new values. Its reserved words are added to the stored ones, or replace them if ``Rule/reserved`` is named.
    public var values: UniqueNamespace
    /// Reserved words to remove, one per line.
    public var unreserved: [UInt8]

    public init(_ name: [UInt8], _ named: Set<Rule>, of values: UniqueNamespace, unreserved: [UInt8] = []) {
        (self.name, self.named, self.values, self.unreserved) = (name, named, values, unreserved)
    }

    /// The namespace after this change, with the version that it replaces.
    public func namespace(after old: UniqueNamespace?) throws(RegistryError) -> UniqueNamespace {
        var next = old ?? UniqueNamespace()
        var seen = Set(unreserved.split(separator: 0x0A))
        let known = Set(next.policy.reserved.split(separator: 0x0A))
        if let word = unreserved.split(separator: 0x0A).first(where: { !known.contains($0) }) {
            throw RegistryError(.notFound, "\(String(decoding: word, as: UTF8.self)) is not among the reserved words")
        }
        for rule in named {
            switch rule {
            case .steps: next.policy.steps = values.policy.steps
            case .allowed: next.policy.allowed = values.policy.allowed
            case .bytesMin: next.policy.bytesMin = values.policy.bytesMin
            case .bytesMax: next.policy.bytesMax = values.policy.bytesMax
            case .reserved: next.policy.reserved = []
            case .claimsMax: next.claimsMax = values.claimsMax
            case .claimsPerOwnerMax: next.claimsPerOwnerMax = values.claimsPerOwnerMax
            case .quarantine: next.quarantineMilliseconds = values.quarantineMilliseconds
            case .hidesOwners: next.hidesOwners = values.hidesOwners
            case .ownersAreUsers: next.ownersAreUsers = values.ownersAreUsers
            case .indexesOwners: next.indexesOwners = values.indexesOwners
            }
        }
        let words = (next.policy.reserved + [0x0A] + values.policy.reserved).split(separator: 0x0A)
        next.policy.reserved = Array(words.filter { seen.insert($0).inserted }.joined(separator: [0x0A]))
        next.standsStillUntil = 0
        return try next.validated(replacing: old?.policy)
    }

    func decide(in registry: RegistryView) -> RegistryDecision<UniqueResult> {
        do throws(RegistryError) {
            let old = registry[ClaimName.namespaceKey(name)].map { UniqueNamespace($0.value) }
            let next = try namespace(after: old)
            // A member must scan the claims for new steps. It saw other steps than these, so the client retries.
            guard old?.policy.steps ?? next.policy.steps == next.policy.steps else {
                throw UniqueNamespace.beingChanged
            }
            return UniqueDefinition(name, next).decide(in: registry)
        } catch {
            return .rejected(error)
        }
    }

    func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(name)
        for rule in Rule.allCases { bytes.append(named.contains(rule) ? 1 : 0) }
        values.encode(to: &bytes)
        bytes.appendLengthPrefixed(unreserved)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        (name, named) = (try reader.bytes(), [])
        for rule in Rule.allCases where try reader.flags(1) == 1 { named.insert(rule) }
        (values, unreserved) = (try UniqueNamespace(&reader), try reader.bytes())
        guard ClaimName.isNamespace(name) else { throw CommandReader.Malformed() }
    }
}
