public import EtcdAPI

// holdfast.v1.Inspect: what has changed below a prefix, and when.

public struct ChangeListing: DescribedMessage {
    public var header: ResponseHeader?
    /// Newest first. The last one may continue in the next response.
    public var revisions: [ListedRevision] = []
    /// Empty at the end of the list. A response may contain no revision although more follow.
    public var next: [UInt8] = []
    /// The changes up to this revision are compacted.
    public var compacted: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ChangeListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "revisions", \.revisions), .bytes(3, "next", \.next),
        .int64(4, "compacted", \.compacted),
    ]
}

/// The changes of one revision to the keys that the caller has named and may read.
public struct ListedRevision: DescribedMessage {
    public var revision: Int64 = 0
    /// When it was written; 0 if that is not known.
    public var unixSeconds: UInt64 = 0
    public var puts: UInt64 = 0
    public var deletions: UInt64 = 0
    /// The first five keys that were put, and that were deleted.
    public var putKeys: [[UInt8]] = []
    public var deletedKeys: [[UInt8]] = []

    public static let keysMax = 5

    public init() {}

    public static let name = "holdfast.v1.ListedRevision"
    public static let fields: MessageFields<Self> = [
        .int64(1, "revision", \.revision), .uint64(2, "unix_seconds", \.unixSeconds), .uint64(3, "puts", \.puts),
        .uint64(4, "deletions", \.deletions), .byteStrings(5, "put_keys", \.putKeys),
        .byteStrings(6, "deleted_keys", \.deletedKeys),
    ]
}

/// The last revision that is known to have been written by a time.
public struct RevisionAtTime: DescribedMessage {
    public var header: ResponseHeader?
    /// 0 if the cluster's record of times begins later.
    public var revision: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.RevisionAtTime"
    public static let fields: MessageFields<Self> = [.header(\.header), .int64(2, "revision", \.revision)]
}

extension AnyMethod {
    public static let inspectChanges = Method<InspectRequest, ChangeListing>(
        "/holdfast.v1.Inspect/Changes", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let inspectRevision = Method<InspectRequest, RevisionAtTime>(
        "/holdfast.v1.Inspect/Revision", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
}
