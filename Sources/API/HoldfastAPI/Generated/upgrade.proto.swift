// swift-format-ignore-file
// Generated from Definitions/holdfast/upgrade.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

public struct UpgradeRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.UpgradeRequest"
    public static let fields: MessageFields<Self> = []
}

public struct UpgradeResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The feature level of the cluster.
    public var featureLevel: UInt64 = 0
    public var members: [MemberRelease] = []

    public init() {}

    public static let name = "holdfast.v1.UpgradeResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "feature_level", \.featureLevel),
        .messages(3, "members", \.members),
    ]
}

/// What a member supported at its last start.
public struct MemberRelease: DescribedMessage {
    public var id: UInt64 = 0
    public var memberName: String = ""
    /// The highest feature level that the member supported at its last start; 0 if it never started.
    public var featureLevel: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.MemberRelease"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "id", \.id),
        .string(2, "name", \.memberName),
        .uint64(3, "feature_level", \.featureLevel),
    ]
}

/// holdfast.v1.Upgrade.
extension AnyMethod {
    /// Returns the feature level of the cluster, and the levels that its members support.
    public static let upgradeStatus = Method<UpgradeRequest, UpgradeResponse>(
        "/holdfast.v1.Upgrade/Status", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .read, needs: [.administration])
    /// Raises the feature level to that of the responding member, if all members support it. Older releases cannot run in the cluster afterwards.
    public static let upgradeFinish = Method<UpgradeRequest, UpgradeResponse>(
        "/holdfast.v1.Upgrade/Finish", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: [.administration, .readFirst])
}

extension APISchema {
    static let messagesUpgrade: [MessageDescriptor] = [
        UpgradeRequest.descriptor,
        UpgradeResponse.descriptor,
        MemberRelease.descriptor,
    ]
}
