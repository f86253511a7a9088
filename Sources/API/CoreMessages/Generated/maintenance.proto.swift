// swift-format-ignore-file
// Generated from Definitions/etcd/maintenance.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// Requests the member's whole store as a file.
public struct SnapshotRequest: EmptyMessage {
    public init() {}
}

/// A part of the file. The last part contains only the SHA-256 of all parts before it. There is no header.
public struct SnapshotResponse: ProtobufMessage {
    public var header: ResponseHeader?
    /// The number of bytes of the file that are still to come.
    public var remainingBytes: UInt64 = 0
    public var blob: [UInt8] = []
    /// The release that defines the format of the file.
    public var version: String = ""

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        remainingBytes: UInt64 = 0,
        blob: [UInt8] = [],
        version: String = ""
    ) {
        self.header = header
        self.remainingBytes = remainingBytes
        self.blob = blob
        self.version = version
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.remainingBytes)
            case 3: try reader.read(into: &self.blob)
            case 4: try reader.read(into: &self.version)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.remainingBytes)
        bytes.appendField(3, self.blob)
        bytes.appendField(4, self.version)
    }
}
