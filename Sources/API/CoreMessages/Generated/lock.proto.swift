// swift-format-ignore-file
// Generated from Definitions/etcd/lock.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// Waits for a lock. Cancelling the call removes the client from the lock's queue.
public struct LockRequest: ProtobufMessage {
    /// The name of the lock. The lock's key starts with it.
    public var name: [UInt8] = []
    /// The lease that releases the lock when it ends; 0 to let the server create one.
    public var lease: Int64 = 0

    public init() {}

    public init(
        name: [UInt8] = [],
        lease: Int64 = 0
    ) {
        self.name = name
        self.lease = lease
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.name)
            case 2: try reader.read(into: &self.lease)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.name)
        bytes.appendField(2, self.lease)
    }
}

/// The caller holds the lock as long as the key exists.
public struct LockResponse: ProtobufMessage {
    public var header: ResponseHeader?
    /// The key to pass to `Unlock`.
    public var key: [UInt8] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        key: [UInt8] = []
    ) {
        self.header = header
        self.key = key
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.key)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.key)
    }
}

/// Releases a lock by deleting its key.
public struct UnlockRequest: ProtobufMessage {
    public var key: [UInt8] = []

    public init() {}

    public init(
        key: [UInt8] = []
    ) {
        self.key = key
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.key)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.key)
    }
}

/// The key was deleted, whichever client held the lock.
public struct UnlockResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}
