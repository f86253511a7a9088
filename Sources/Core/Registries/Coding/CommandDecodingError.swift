/// Why an entry cannot be applied. The member must then stop, because other members may understand the entry.
public enum CommandDecodingError: Error, Hashable, Sendable {
    /// A kind, or a version of a kind, that this release does not know.
    case unknown(kind: UInt8, version: UInt8)
    /// A known kind, with bytes that no member writes.
    case malformed(kind: UInt8)
    /// There are no bytes.
    case empty

    public var message: String {
        switch self {
        case .unknown(let kind, let version):
            "this release does not support commands of kind \(kind), version \(version)"
        case .malformed(let kind): "the command of kind \(kind) is malformed"
        case .empty: "the command is empty"
        }
    }
}
