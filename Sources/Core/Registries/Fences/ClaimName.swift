internal import MVCC

/// What can be claimed: a value within a namespace, normalised by the namespace's policy.
public struct ClaimName: Hashable, Sendable {
    public var namespace: [UInt8]
    public var value: [UInt8]

    public init(_ namespace: [UInt8], _ value: [UInt8]) {
        self.namespace = namespace
        self.value = value
    }
}

extension ClaimName: CustomStringConvertible {
    public var description: String {
        "\(String(decoding: namespace, as: UTF8.self))/\(String(decoding: value, as: UTF8.self))"
    }
}

/// The keys of the registry, below `\0holdfast/unique/`:
///
///     n/<namespace>                          its policy and limits: a `UniqueNamespace`
///     c/<namespace>/<value>                  the owner: a `ClaimRecord`; attached to the claim's lease
///     o/<namespace>/<owner> \0 <value>       an index of claims by owner
///     k/<namespace>/<look-alike form>        an index of claims by their other ``NameForms``: the value
///     b/<namespace>/<form>                   the blocks and quarantines of the values with this form: a `ClaimBlock`
///     m/<namespace>                          the progress of a `PolicyConversion`
///     v                                      the highest version of a namespace that was removed (8 bytes)
///     s/<sequence>                           the last number that was allocated in a sequence (8 bytes)
///     d/<namespace>/<c or b><time><value>    an index of claims and blocks by the cluster time at which they end (8 bytes)
extension ClaimName {
    package static let root = SystemKeyspace.prefix + Array("unique/".utf8)

    /// Whether a key is an index key of a claim, by owner, end or look-alike form. Permissions are checked only for the key of the claim itself.
    package static func isFollower(_ key: [UInt8]) -> Bool {
        guard key.count > root.count, key.starts(with: root) else { return false }
        return [UInt8(ascii: "o"), UInt8(ascii: "d"), UInt8(ascii: "k")].contains(key[root.count])
    }
}
