public import Protobuf

// Maintenance.Downgrade.

/// Starts or cancels a downgrade of the cluster to an older release.
public struct DowngradeRequest: DescribedMessage {
    public var action = DowngradeAction.validate
    /// The version to downgrade to.
    public var version = ""

    public init() {}

    public init(action: DowngradeAction = .validate, version: String = "") {
        self.action = action
        self.version = version
    }

    public static let name = "etcdserverpb.DowngradeRequest"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "action", "etcdserverpb.DowngradeRequest.DowngradeAction", \.action),
        .string(2, "version", \.version),
    ]
}

extension DowngradeRequest {
    /// The action of a downgrade request.
    public struct DowngradeAction: ProtobufEnum {
        public var rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let validate = DowngradeAction(rawValue: 0)
        public static let enable = DowngradeAction(rawValue: 1)
        public static let cancel = DowngradeAction(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// The downgrade was accepted.
public struct DowngradeResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The current version of the cluster.
    public var version = ""

    public init() {}

    public init(header: ResponseHeader? = nil, version: String = "") {
        self.header = header
        self.version = version
    }

    public static let name = "etcdserverpb.DowngradeResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .string(2, "version", \.version)]
}

/// Whether a downgrade is in progress.
public struct DowngradeInfo: DescribedMessage {
    public var enabled = false
    public var targetVersion = ""

    public init() {}

    public init(enabled: Bool = false, targetVersion: String = "") {
        self.enabled = enabled
        self.targetVersion = targetVersion
    }

    public static let name = "etcdserverpb.DowngradeInfo"
    public static let fields: MessageFields<Self> = [
        .bool(1, "enabled", \.enabled), .string(2, "targetVersion", \.targetVersion),
    ]
}

/// Proposes a version only to check whether every member supports it.
public struct DowngradeVersionTestRequest: DescribedMessage {
    public var version = ""

    public init() {}

    public init(version: String = "") {
        self.version = version
    }

    public static let name = "etcdserverpb.DowngradeVersionTestRequest"
    public static let fields: MessageFields<Self> = [.string(1, "ver", \.version)]
}
