package import EtcdAPI

/// A key and its value at some revision.
public struct KeyValue: Hashable, Sendable {
    public var key: Key
    public var value: Value
    /// The revision at which the key was created. A key that is deleted and put again gets a new one.
    public var created: Revision
    /// The revision at which the key was last changed.
    public var modified: Revision
    /// The number of times the key was put since it was created.
    public var version: Int64
    /// The lease to which the key is attached; nil if there is none.
    public var lease: LeaseID?

    init(_ message: EtcdAPI.KeyValue) {
        key = Key(message.key)
        value = Value(message.value)
        created = Revision(message.createRevision)
        modified = Revision(message.modRevision)
        version = message.version
        lease = message.lease == 0 ? nil : LeaseID(message.lease)
    }
}

extension KeyValue {
    package var message: EtcdAPI.KeyValue {
        EtcdAPI.KeyValue(
            key: key.bytes, createRevision: created.number, modRevision: modified.number, version: version,
            value: value.bytes,
            lease: lease?.number ?? 0)
    }
}
