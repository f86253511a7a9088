internal import Bytes
internal import MVCC

/// Stores the highest token that was used for a resource outside the store, so that the service which guards it can reject lower ones.
///
/// For resources with one holder at a time: a lower token then belongs to a former holder.
public struct FenceAdvance: Hashable, Sendable {
    /// Bytes of a resource's name.
    public static let nameBytesMax = 1_024

    /// The service's name for the resource.
    public var resource: [UInt8]
    public var token: Int64

    public init(resource: [UInt8], token: Int64) {
        self.resource = resource
        self.token = token
    }

    /// The key that stores the highest token of a resource, as eight bytes.
    public static func key(of resource: [UInt8]) -> [UInt8] { SystemKeyspace.prefix + Array("fence/".utf8) + resource }

    /// The token in the value of such a key.
    public static func token(in value: [UInt8]) -> Int64 {
        value.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            return cursor.readBigEndian(Int64.self) ?? 0
        }
    }

    /// The error if a higher token was used before; nil otherwise.
    public func rejection(highest: Int64) -> RegistryError? {
        guard token < highest else { return nil }
        return RegistryError(
            .staleToken, "token \(token) is older than \(highest), which was seen of this resource", current: highest)
    }

    func decide(in registry: RegistryView) -> RegistryDecision<Int64> {
        let key = Self.key(of: resource)
        let highest = registry[key].map { Self.token(in: $0.value) } ?? 0
        if let rejection = rejection(highest: highest) { return .rejected(rejection) }
        guard token > highest else { return .done([], highest) }
        var value: [UInt8] = []
        value.appendBigEndian(token)
        return .done([.put(PutOperation(key: key, value: value))], token)
    }
}
