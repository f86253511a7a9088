// swift-format-ignore-file
// Generated from Definitions/etcd/key_value.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// A key with its value and revisions, as of one revision of the store.
public struct KeyValue: ProtobufMessage {
    public var key: [UInt8] = []
    /// The revision of the put that created the key. A key that is deleted and put again gets a new one.
    public var createRevision: Int64 = 0
    /// The revision of the last change.
    public var modRevision: Int64 = 0
    /// The number of puts since the key was created, including that one; 0 for a deleted key.
    public var version: Int64 = 0
    public var value: [UInt8] = []
    /// The lease that the key is attached to, which deletes the key when it ends; 0 for none.
    public var lease: Int64 = 0

    public init() {}

    public init(
        key: [UInt8] = [],
        createRevision: Int64 = 0,
        modRevision: Int64 = 0,
        version: Int64 = 0,
        value: [UInt8] = [],
        lease: Int64 = 0
    ) {
        self.key = key
        self.createRevision = createRevision
        self.modRevision = modRevision
        self.version = version
        self.value = value
        self.lease = lease
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.key)
            case 2: try reader.read(into: &self.createRevision)
            case 3: try reader.read(into: &self.modRevision)
            case 4: try reader.read(into: &self.version)
            case 5: try reader.read(into: &self.value)
            case 6: try reader.read(into: &self.lease)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.key)
        bytes.appendField(2, self.createRevision)
        bytes.appendField(3, self.modRevision)
        bytes.appendField(4, self.version)
        bytes.appendField(5, self.value)
        bytes.appendField(6, self.lease)
    }
}

/// One change of one key. A revision can have several events.
public struct Event: ProtobufMessage {
    public var type: Event.EventType = .put
    /// The key after the change. For a deleted key only `key` and `modRevision` are set.
    public var kv: KeyValue?
    /// The key before the change, if the watch requested it and it is not compacted.
    public var prevKV: KeyValue?

    public init() {}

    public init(
        type: Event.EventType = .put,
        kv: KeyValue? = nil,
        prevKV: KeyValue? = nil
    ) {
        self.type = type
        self.kv = kv
        self.prevKV = prevKV
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.type)
            case 2: try reader.read(into: &self.kv)
            case 3: try reader.read(into: &self.prevKV)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.type)
        bytes.appendField(2, self.kv)
        bytes.appendField(3, self.prevKV)
    }
}

extension Event {
    /// The kind of change.
    public struct EventType: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let put = Self(rawValue: 0)
        public static let delete = Self(rawValue: 1)

        public static var definedNumbers: ClosedRange<Int32> { 0...1 }
    }
}
