// swift-format-ignore-file
// Generated from Definitions/holdfast/erasure.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

/// Begins a physical compaction that also erases the names of the keys that `revision` itself has deleted. The revision may be compacted already.
public struct EraseRequest: DescribedMessage {
    public var revision: Int64 = 0
    /// Also erases deleted keys and values from the audit log.
    public var audit: Bool = false

    public init() {}

    public static let name = "holdfast.v1.EraseRequest"
    public static let fields: MessageFields<Self> = [
        .int64(1, "revision", \.revision),
        .bool(2, "audit", \.audit),
    ]
}

public struct ErasureStatus: DescribedMessage {
    public var header: ResponseHeader?
    /// Whether all erasures that have begun are complete.
    public var complete: Bool = false
    /// The oldest revision that can still be read.
    public var compacted: Int64 = 0
    /// If it is complete: the audit records that still have a deleted key or value.
    public var auditRecordsLeft: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.ErasureStatus"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bool(2, "complete", \.complete),
        .int64(3, "compacted", \.compacted),
        .uint64(4, "audit_records_left", \.auditRecordsLeft),
    ]
}

/// Waits until no erasure is under way, for a second at most.
public struct WaitForErasureRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.WaitForErasureRequest"
    public static let fields: MessageFields<Self> = []
}

/// holdfast.v1.Erasure.
extension AnyMethod {
    /// Begins a physical compaction, which the cluster then completes. The revision may be compacted already.
    /// If it has deleted keys, the next one is the oldest that stays.
    public static let erasureErase = Method<EraseRequest, ErasureStatus>(
        "/holdfast.v1.Erasure/Erase", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: [.write])
    /// Returns when no erasure is under way, or after a second.
    public static let erasureWait = Method<WaitForErasureRequest, ErasureStatus>(
        "/holdfast.v1.Erasure/Wait", .unary, json: .standard, page: .none,
        access: .root, effect: .read, needs: [.read])
}

extension APISchema {
    static let messagesErasure: [MessageDescriptor] = [
        EraseRequest.descriptor,
        ErasureStatus.descriptor,
        WaitForErasureRequest.descriptor,
    ]
}
