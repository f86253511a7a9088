// swift-format-ignore-file
// Generated from Definitions/holdfast/keys.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

/// Adds to the decimal number in a key. A missing key counts as 0.
public struct AddRequest: DescribedMessage {
    public var key: [UInt8] = []
    public var amount: Int64 = 0
    /// The lowest sum that a negative amount may have, in decimal digits; empty for no limit.
    public var minimum: String = ""
    /// The highest sum that any other amount may have.
    public var maximum: String = ""

    public init() {}

    public static let name = "holdfast.v1.AddRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "key", \.key),
        .int64(2, "amount", \.amount),
        .string(3, "minimum", \.minimum),
        .string(4, "maximum", \.maximum),
    ]
}

public struct AddResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// False if the sum would leave the limits. Nothing was changed then.
    public var added: Bool = false
    /// The number after the request.
    public var value: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.AddResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bool(2, "added", \.added),
        .int64(3, "value", \.value),
    ]
}

/// Puts a key that is deleted after a time.
public struct PutWithTTLRequest: DescribedMessage {
    public var key: [UInt8] = []
    public var value: [UInt8] = []
    public var ttlMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.PutWithTTLRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "key", \.key),
        .bytes(2, "value", \.value),
        .uint64(3, "ttl_milliseconds", \.ttlMilliseconds),
    ]
}

public struct PutWithTTLResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The new lease of the key. It also ends when it has no key any more.
    public var lease: Int64 = 0
    /// It is raised to the shortest TTL of a lease.
    public var ttlMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.PutWithTTLResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "lease", \.lease),
        .uint64(3, "ttl_milliseconds", \.ttlMilliseconds),
    ]
}

/// holdfast.v1.Keys.
extension AnyMethod {
    /// Adds to the decimal number in a key. A missing key counts as 0, and the key keeps its lease. Fails with EXISTS if the value is no number.
    public static let keysAdd = Method<AddRequest, AddResponse>(
        "/holdfast.v1.Keys/Add", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Puts a key with a new lease, which also ends when the key is deleted or replaced.
    public static let keysPutWithTTL = Method<PutWithTTLRequest, PutWithTTLResponse>(
        "/holdfast.v1.Keys/PutWithTTL", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
}

extension APISchema {
    static let messagesKeys: [MessageDescriptor] = [
        AddRequest.descriptor,
        AddResponse.descriptor,
        PutWithTTLRequest.descriptor,
        PutWithTTLResponse.descriptor,
    ]
}
