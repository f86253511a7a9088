internal import Bytes
internal import Registries

/// A namespace: the rules for its claims, and the policy with which members normalise its values.
public struct UniqueNamespace: Hashable, Sendable {
    /// Counts the policies of the namespace. Each claim names the one that normalised its value.
    public var version: UInt64
    /// The maximum number of claims at a time; 0 for no limit.
    public var claimsMax: UInt64
    /// Whether claims can be found by owner. This takes a second key for each claim.
    public var indexesOwners: Bool
    /// The maximum number of claims of one owner; 0 for no limit. This needs ``indexesOwners``.
    public var claimsPerOwnerMax: UInt64
    /// How long a released value is reserved for its former owner.
    public var quarantineMilliseconds: UInt64
    /// Whether the error for a taken value omits the owner, and reads show it only to users that may change the rules.
    public var hidesOwners: Bool
    /// Whether, while authentication is enabled, users can claim values only under their own names, and cannot transfer them to others.
    public var ownersAreUsers: Bool
    /// Cluster time in nanoseconds until which there are no new claims, because a member reads all claims for a new policy. 0 for none.
    public internal(set) var standsStillUntil: UInt64 = 0
    public var policy: NamingPolicy

    /// Whether a ``PolicyConversion`` is under way. No claim or block can be changed then.
    public var isConverting: Bool { standsStillUntil == .max }

    public init(
        version: UInt64 = 0, claimsMax: UInt64 = 0, claimsPerOwnerMax: UInt64 = 0, quarantineMilliseconds: UInt64 = 0,
        hidesOwners: Bool = false, ownersAreUsers: Bool = false, indexesOwners: Bool = false,
        policy: NamingPolicy = NamingPolicy()
    ) {
        self.version = version
        self.claimsMax = claimsMax
        self.claimsPerOwnerMax = claimsPerOwnerMax
        self.quarantineMilliseconds = quarantineMilliseconds
        self.hidesOwners = hidesOwners
        self.ownersAreUsers = ownersAreUsers
        self.indexesOwners = indexesOwners
        self.policy = policy
    }

    /// Reads what the key of a namespace stores.
    public init(_ value: [UInt8]) {
        guard let namespace = Self.read(value) else {
            unreachable("what the registry wrote of a namespace can be read")
        }
        self = namespace
    }

    /// Nil for a value that the registry did not write.
    package static func read(_ value: [UInt8]) -> Self? {
        value.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            return try? Self(&reader)
        }
    }

    func encode(to bytes: inout [UInt8]) {
        for number in [version, claimsMax, claimsPerOwnerMax, quarantineMilliseconds, standsStillUntil] {
            bytes.appendVarint(number)
        }
        bytes.append((hidesOwners ? 1 : 0) | (ownersAreUsers ? 2 : 0) | (indexesOwners ? 4 : 0))
        bytes.append(policy.steps.rawValue)
        bytes.appendLengthPrefixed(policy.allowed)
        bytes.appendVarint(UInt64(policy.bytesMin))
        bytes.appendVarint(UInt64(policy.bytesMax))
        bytes.appendLengthPrefixed(policy.reserved)
        guard policy.steps.contains(.unicode) else { return }
        bytes.appendLengthPrefixed(policy.unicodeVersion)
        bytes.appendLengthPrefixed(policy.reservedForms)
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        encode(to: &bytes)
        return bytes
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        version = try reader.varint()
        claimsMax = try reader.varint()
        claimsPerOwnerMax = try reader.varint()
        quarantineMilliseconds = try reader.varint()
        standsStillUntil = try reader.varint()
        let flags = try reader.flags(7)
        (hidesOwners, ownersAreUsers, indexesOwners) = (flags & 1 != 0, flags & 2 != 0, flags & 4 != 0)
        let steps = NamingPolicy.Steps(rawValue: try reader.flags(NamingPolicy.Steps.all))
        let allowed = try reader.bytes()
        let (least, most) = (Int(try reader.uint32()), Int(try reader.uint32()))
        policy = NamingPolicy(allowed: allowed, bytesMin: least, bytesMax: most, reserved: try reader.bytes())
        policy.steps = steps
        guard steps.contains(.unicode) else { return }
        policy.unicodeVersion = try reader.bytes()
        policy.reservedForms = try reader.bytes()
    }
}
