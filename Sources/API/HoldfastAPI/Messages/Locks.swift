public import EtcdAPI
public import Protobuf

// holdfast.v1.Locks

/// Joins the queue of a lock. The entry exists as long as its lease.
public struct AcquireRequest: DescribedMessage {
    /// The lock mode: exclusive, shared, or one permit of a semaphore.
    public struct Mode: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let exclusive = Self(rawValue: 0)
        public static let shared = Self(rawValue: 1)
        public static let permit = Self(rawValue: 2)
        public static let definedNumbers: ClosedRange<Int32> = 0...2
    }

    public var name = ""
    public var lease: Int64 = 0
    public var mode = Mode.exclusive
    /// With `PERMIT`: the maximum number of holders at the same time.
    public var permits: UInt32 = 0
    /// Whether to fail instead of waiting if the lock is not free.
    public var tryOnly = false
    /// If this holder loses the lock because its lease expires: how long its place then stays taken.
    public var delayMilliseconds: UInt64 = 0
    /// A description of the holder, for people.
    public var label = ""
    /// An encoded `etcdserverpb.TxnRequest`. It is executed atomically with the request.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AcquireRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .int64(2, "lease", \.lease),
        .enumeration(3, "mode", "holdfast.v1.LockMode", \.mode), .uint32(4, "permits", \.permits),
        .bool(5, "try_only", \.tryOnly), .uint64(6, "delay_milliseconds", \.delayMilliseconds),
        .string(7, "label", \.label), .bytes(15, "transaction", \.transaction),
    ]
}

public struct AcquireResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The fencing token, which also identifies the queue entry.
    public var token: Int64 = 0
    /// Whether the client holds the lock now. If not, `Wait` returns once it does.
    public var held = false
    /// The number of entries ahead in the queue.
    public var behind: UInt64 = 0
    /// An encoded `etcdserverpb.TxnResponse`.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AcquireResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .int64(2, "token", \.token), .bool(3, "held", \.held), .uint64(4, "behind", \.behind),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Identifies an entry in the queue of a lock by its token, to wait until it holds the lock or to release it.
public struct PlaceRequest: DescribedMessage {
    public var name = ""
    public var token: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PlaceRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .int64(2, "token", \.token), .bytes(15, "transaction", \.transaction),
    ]
}

/// Keeps the place of a holder taken for a minimum time.
public struct KeepLockRequest: DescribedMessage {
    public var name = ""
    public var token: Int64 = 0
    /// From now on. With 0 the token is ignored, and all minimum times and delays of the lock end.
    public var milliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.KeepLockRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .int64(2, "token", \.token), .uint64(3, "milliseconds", \.milliseconds),
    ]
}

/// The entry now holds the lock, was released or is kept, depending on the method.
public struct PlaceResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PlaceResponse"
    public static let fields: MessageFields<Self> = [.header(\.header), .bytes(15, "transaction", \.transaction)]
}

/// Requests the holders and waiters of a lock.
public struct DescribeLockRequest: DescribedMessage {
    public var name = ""

    public init() {}

    public static let name = "holdfast.v1.DescribeLockRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name)]
}

public struct LockPlace: DescribedMessage {
    public var token: Int64 = 0
    public var mode = AcquireRequest.Mode.exclusive
    public var held = false
    public var label = ""

    public init() {}

    public static let name = "holdfast.v1.LockPlace"
    public static let fields: MessageFields<Self> = [
        .int64(1, "token", \.token), .enumeration(2, "mode", "holdfast.v1.LockMode", \.mode),
        .bool(3, "held", \.held), .string(4, "label", \.label),
    ]
}

public struct DescribeLockResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The first thousand entries, in queue order.
    public var places: [LockPlace] = []
    /// How long a former holder's place still stays taken, by a delay or a minimum time; 0 if none is.
    public var delayedMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.DescribeLockResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "places", \.places),
        .uint64(3, "delayed_milliseconds", \.delayedMilliseconds),
    ]
}

/// holdfast.v1.Locks.
extension AnyMethod {
    static let ofLocks: [AnyMethod] = [.locksAcquire, .locksWait, .locksRelease, .locksDescribe, .locksKeep]

    public static let locksAcquire = Method<AcquireRequest, AcquireResponse>(
        "/holdfast.v1.Locks/Acquire", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let locksWait = Method<PlaceRequest, PlaceResponse>(
        "/holdfast.v1.Locks/Wait", .waiting, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let locksRelease = Method<PlaceRequest, PlaceResponse>(
        "/holdfast.v1.Locks/Release", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let locksDescribe = Method<DescribeLockRequest, DescribeLockResponse>(
        "/holdfast.v1.Locks/Describe", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let locksKeep = Method<KeepLockRequest, PlaceResponse>(
        "/holdfast.v1.Locks/Keep", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
}
