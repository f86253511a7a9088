public import EtcdAPI
internal import Protobuf

/// Begins a physical compaction that also erases the names of the keys that `revision` itself has deleted. The revision may be compacted already.
public struct EraseRequest: DescribedMessage {
    public var revision: Int64 = 0
    /// Also erases deleted keys and values from the audit log.
    public var audit = false

    public init() {}

    public static let name = "holdfast.v1.EraseRequest"
    public static let fields: MessageFields<Self> = [.int64(1, "revision", \.revision), .bool(2, "audit", \.audit)]
}

/// Waits until no erasure is under way, for a second at most.
public struct WaitForErasureRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.WaitForErasureRequest"
    public static let fields: MessageFields<Self> = []
}

public struct ErasureStatus: DescribedMessage {
    public var header: ResponseHeader?
    /// Whether all erasures that have begun are complete.
    public var complete = false
    /// The oldest revision that can still be read.
    public var compacted: Int64 = 0
    /// If it is complete: the audit records that still have a deleted key or value.
    public var auditRecordsLeft: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.ErasureStatus"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .bool(2, "complete", \.complete), .int64(3, "compacted", \.compacted),
        .uint64(4, "audit_records_left", \.auditRecordsLeft),
    ]
}

/// holdfast.v1.Erasure.
extension AnyMethod {
    static let ofErasure: [AnyMethod] = [.erasureErase, .erasureWait]

    public static let erasureErase = Method<EraseRequest, ErasureStatus>(
        "/holdfast.v1.Erasure/Erase", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: .write)
    public static let erasureWait = Method<WaitForErasureRequest, ErasureStatus>(
        "/holdfast.v1.Erasure/Wait", .unary, json: .standard, page: .none,
        access: .root, effect: .read, needs: .read)
}
