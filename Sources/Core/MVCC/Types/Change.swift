public import Bytes

/// The effect of one operation on one key.
public struct Change: Hashable, Sendable {
    public enum Kind: UInt8, Hashable, Sendable {
        case put = 0
        case delete = 1
    }

    public var kind: Kind
    /// The new version. For a delete only `key` and `modified` are set, as in etcd's events.
    public var current: KeyValue
    /// The previous version; nil if the key did not exist.
    public var previous: KeyValue?

    public init(kind: Kind, current: KeyValue, previous: KeyValue?) {
        self.kind = kind
        self.current = current
        self.previous = previous
    }

    /// Adds the change to `hash`. The previous version is not included, because the hash of an earlier change covers it.
    public func add(to hash: inout StableHash) {
        let header = VersionHeader(
            created: current.created.number, modified: current.modified.number, version: current.version,
            lease: current.lease.rawValue, order: 0)
        Self.add(kind, header, key: current.key, value: current.value, to: &hash)
    }

    @inline(__always)
    static func add(_ kind: Kind, _ header: VersionHeader, key: [UInt8], value: [UInt8], to hash: inout StableHash) {
        hash.add(UInt64(kind.rawValue))
        hash.add(key)
        hash.add(value)
        hash.add(UInt64(bitPattern: header.created))
        hash.add(UInt64(bitPattern: header.modified))
        hash.add(UInt64(bitPattern: header.version))
        hash.add(UInt64(bitPattern: header.lease))
    }

    public var summary: ChangeSummary {
        ChangeSummary(
            revision: current.modified,
            current: kind == .put ? ChangeSummary.Version(lease: current.lease, valueCount: current.value.count) : nil,
            previous: previous.map { ChangeSummary.Version(lease: $0.lease, valueCount: $0.value.count) })
    }
}
