// swift-format-ignore-file
// Generated from Definitions/holdfast/fences.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

/// Checks a fencing token that a client presented to a resource outside the store.
public struct FenceRequest: DescribedMessage {
    /// The name of the resource.
    public var resource: [UInt8] = []
    public var token: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.FenceRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "resource", \.resource),
        .int64(2, "token", \.token),
    ]
}

/// The token is valid: no higher one was seen before. A lower token is rejected with an error.
public struct FenceResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The highest token recorded so far.
    public var highest: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.FenceResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "highest", \.highest),
    ]
}

/// holdfast.v1.Fences.
extension AnyMethod {
    /// Rejects a token that is lower than the highest one recorded (STALE_TOKEN).
    public static let fencesCheck = Method<FenceRequest, FenceResponse>(
        "/holdfast.v1.Fences/Check", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Does the same, and records the token.
    public static let fencesAdvance = Method<FenceRequest, FenceResponse>(
        "/holdfast.v1.Fences/Advance", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
}

extension APISchema {
    static let messagesFences: [MessageDescriptor] = [
        FenceRequest.descriptor,
        FenceResponse.descriptor,
    ]
}
