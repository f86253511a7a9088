// swift-format-ignore-file
// Generated from Definitions/holdfast/queues.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

public struct TakeItemRequest: DescribedMessage {
    public var queue: [UInt8] = []
    /// Whether every key directly below <queue>/ is an item, unless it has a lease.
    public var ownIDs: Bool = false
    /// The item comes back when this lease ends.
    public var lease: Int64 = 0
    /// Identifies the attempt with 16 to 96 bytes: a new random text, a space, and the name of the process.
    /// Findings about stuck work show that name.
    public var mark: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.TakeItemRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "queue", \.queue),
        .bool(2, "own_ids", \.ownIDs),
        .int64(3, "lease", \.lease),
        .bytes(4, "mark", \.mark),
    ]
}

public struct TakeItemResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The fencing token of the attempt; 0 if no item was taken.
    public var token: Int64 = 0
    /// The token as text, for the metadata holdfast-fence.
    public var fence: String = ""
    public var id: [UInt8] = []
    public var value: [UInt8] = []
    /// 1 for the first attempt.
    public var attempt: UInt64 = 0
    /// Whether further items are free. If not, call Wait before the next Take.
    public var more: Bool = false
    /// The beginning of a key below <queue>/ that workers leave alone: it is no item, or its ID is too long.
    public var otherKey: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.TakeItemResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "token", \.token),
        .string(3, "fence", \.fence),
        .bytes(4, "id", \.id),
        .bytes(5, "value", \.value),
        .uint64(6, "attempt", \.attempt),
        .bool(7, "more", \.more),
        .bytes(8, "other_key", \.otherKey),
    ]
}

/// Waits until an item is free. A member ends one call for each free item, and more each half second while the item stays free.
public struct WaitForItemRequest: DescribedMessage {
    public var queue: [UInt8] = []
    public var ownIDs: Bool = false
    /// Whether a key that workers leave alone also ends the wait.
    public var reportOtherKey: Bool = false

    public init() {}

    public static let name = "holdfast.v1.WaitForItemRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "queue", \.queue),
        .bool(2, "own_ids", \.ownIDs),
        .bool(3, "report_other_key", \.reportOtherKey),
    ]
}

public struct WaitForItemResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var otherKey: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.WaitForItemResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bytes(2, "other_key", \.otherKey),
    ]
}

public struct FinishItemRequest: DescribedMessage {
    public var queue: [UInt8] = []
    public var action: FinishItemRequest.Action = .release
    /// That of the request to Take. The next three fields are those of its response.
    public var mark: [UInt8] = []
    public var id: [UInt8] = []
    public var token: Int64 = 0
    public var attempt: UInt64 = 0
    /// With RELEASE, in place of those three: the lease of a Take that has had no response.
    public var lease: Int64 = 0
    /// With RELEASE: the item comes back only when this lease ends.
    public var delayLease: Int64 = 0
    /// With FAIL: the error. Its first 1,024 bytes are stored.
    public var reason: [UInt8] = []
    /// With COMPLETE: an encoded etcdserverpb.TxnRequest without comparisons. It is executed atomically with the request.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.FinishItemRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "queue", \.queue),
        .enumeration(2, "action", "holdfast.v1.FinishItemRequest.Action", \.action),
        .bytes(3, "mark", \.mark),
        .bytes(4, "id", \.id),
        .int64(5, "token", \.token),
        .uint64(6, "attempt", \.attempt),
        .int64(7, "lease", \.lease),
        .int64(8, "delay_lease", \.delayLease),
        .bytes(9, "reason", \.reason),
        .bytes(15, "transaction", \.transaction),
    ]
}

extension FinishItemRequest {
    public struct Action: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// The item comes back, and the attempt counts.
        public static let release = Self(rawValue: 0)
        /// The item is deleted.
        public static let complete = Self(rawValue: 1)
        /// The item comes back, and the attempt does not count.
        public static let giveBack = Self(rawValue: 2)
        /// The item moves to the failed items.
        public static let fail = Self(rawValue: 3)

        public static var definedNumbers: ClosedRange<Int32> { 0...3 }
    }
}

public struct ChangeItemResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// False if nothing was changed: the attempt had lost its item, or the failed item is gone.
    public var succeeded: Bool = false

    public init() {}

    public static let name = "holdfast.v1.ChangeItemResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bool(2, "succeeded", \.succeeded),
    ]
}

/// Reads one page of a queue, in the order of the IDs.
public struct QueuePageRequest: DescribedMessage {
    public var queue: [UInt8] = []
    public var ownIDs: Bool = false
    /// The field next of the page before. That is empty on the last page.
    public var from: [UInt8] = []
    /// For Failed: the maximum number of items, up to 1,000.
    public var limit: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.QueuePageRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "queue", \.queue),
        .bool(2, "own_ids", \.ownIDs),
        .bytes(3, "from", \.from),
        .uint64(4, "limit", \.limit),
    ]
}

/// The numbers of the items of one page.
public struct QueueStatusResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var waiting: UInt64 = 0
    /// A worker has them, or they wait for their next attempt.
    public var taken: UInt64 = 0
    public var failed: UInt64 = 0
    /// Keys that are items only with own_ids.
    public var otherKeys: UInt64 = 0
    /// Empty on the last page.
    public var next: [UInt8] = []
    /// Up to ten of the keys that other_keys counts. A long ID is cut after 200 bytes.
    public var firstOtherKeys: [[UInt8]] = []

    public init() {}

    public static let name = "holdfast.v1.QueueStatusResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "waiting", \.waiting),
        .uint64(3, "taken", \.taken),
        .uint64(4, "failed", \.failed),
        .uint64(5, "other_keys", \.otherKeys),
        .bytes(6, "next", \.next),
        .byteStrings(7, "first_other_keys", \.firstOtherKeys),
    ]
}

public struct FailedItemsResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var items: [ListedFailure] = []
    /// Empty on the last page.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.FailedItemsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "items", \.items),
        .bytes(3, "next", \.next),
    ]
}

/// An item that has used all its attempts.
public struct ListedFailure: DescribedMessage {
    public var id: [UInt8] = []
    public var value: [UInt8] = []
    public var reason: [UInt8] = []
    /// The revision of the failure.
    public var revision: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListedFailure"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "id", \.id),
        .bytes(2, "value", \.value),
        .bytes(3, "reason", \.reason),
        .int64(4, "revision", \.revision),
    ]
}

public struct RetryItemRequest: DescribedMessage {
    public var queue: [UInt8] = []
    public var id: [UInt8] = []
    /// That of the listed failure; 0 for any.
    public var revision: Int64 = 0
    public var discard: Bool = false

    public init() {}

    public static let name = "holdfast.v1.RetryItemRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "queue", \.queue),
        .bytes(2, "id", \.id),
        .int64(3, "revision", \.revision),
        .bool(4, "discard", \.discard),
    ]
}

public struct CleanQueueRequest: DescribedMessage {
    public var queue: [UInt8] = []
    /// As in the request to Take.
    public var ownIDs: Bool = false
    /// Whether to delete the marks that have no lease too, so that their items come back.
    public var marks: Bool = false

    public init() {}

    public static let name = "holdfast.v1.CleanQueueRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "queue", \.queue),
        .bool(2, "own_ids", \.ownIDs),
        .bool(3, "marks", \.marks),
    ]
}

/// holdfast.v1.Queues.
extension AnyMethod {
    /// Takes the oldest item that no worker has, and counts the attempt. It does not wait.
    public static let queuesTake = Method<TakeItemRequest, TakeItemResponse>(
        "/holdfast.v1.Queues/Take", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Returns when an item is free. A member ends one call for each free item, and more each half second while the item stays free.
    public static let queuesWait = Method<WaitForItemRequest, WaitForItemResponse>(
        "/holdfast.v1.Queues/Wait", .waiting, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Ends an attempt.
    public static let queuesFinish = Method<FinishItemRequest, ChangeItemResponse>(
        "/holdfast.v1.Queues/Finish", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Counts one page of the items.
    public static let queuesStatus = Method<QueuePageRequest, QueueStatusResponse>(
        "/holdfast.v1.Queues/Status", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Lists one page of the items that have used all their attempts.
    public static let queuesFailed = Method<QueuePageRequest, FailedItemsResponse>(
        "/holdfast.v1.Queues/Failed", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Puts a failed item back with all its attempts, or deletes it.
    public static let queuesRetry = Method<RetryItemRequest, ChangeItemResponse>(
        "/holdfast.v1.Queues/Retry", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Deletes the attempt counts of items that no longer exist.
    public static let queuesClean = Method<CleanQueueRequest, ChangeItemResponse>(
        "/holdfast.v1.Queues/Clean", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
}

extension APISchema {
    static let messagesQueues: [MessageDescriptor] = [
        TakeItemRequest.descriptor,
        TakeItemResponse.descriptor,
        WaitForItemRequest.descriptor,
        WaitForItemResponse.descriptor,
        FinishItemRequest.descriptor,
        ChangeItemResponse.descriptor,
        QueuePageRequest.descriptor,
        QueueStatusResponse.descriptor,
        FailedItemsResponse.descriptor,
        ListedFailure.descriptor,
        RetryItemRequest.descriptor,
        CleanQueueRequest.descriptor,
    ]
}
