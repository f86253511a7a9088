public import Protobuf

/// The member that responded, and its store revision and Raft term at that time.
///
/// It is written by hand, because every response has it, and its encoder appends all four fields in one step.
public struct ResponseHeader: ProtobufMessage {
    public var clusterID: UInt64 = 0
    public var memberID: UInt64 = 0
    /// The store's revision when the request was executed; 0 for methods that do not report it.
    public var revision: Int64 = 0
    /// The Raft term when the request was executed.
    public var raftTerm: UInt64 = 0

    public init() {}

    public init(clusterID: UInt64 = 0, memberID: UInt64 = 0, revision: Int64 = 0, raftTerm: UInt64 = 0) {
        self.clusterID = clusterID
        self.memberID = memberID
        self.revision = revision
        self.raftTerm = raftTerm
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &clusterID)
            case 2: try reader.read(into: &memberID)
            case 3: try reader.read(into: &revision)
            case 4: try reader.read(into: &raftTerm)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendFields(from: 1, clusterID, memberID, UInt64(bitPattern: revision), raftTerm)
    }
}
