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
    /// The token as text, for the metadata `holdfast-fence`.
    public var fence = ""
    /// An encoded `etcdserverpb.TxnResponse`.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AcquireResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .int64(2, "token", \.token), .bool(3, "held", \.held), .uint64(4, "behind", \.behind),
        .string(5, "fence", \.fence), .bytes(15, "transaction", \.transaction),
    ]
}

/// Joins the queues of several locks, or an election, in one entry. It can also grant the lease, and wait.
public struct TakeRequest: DescribedMessage {
    public var names: [String] = []
    /// With ``ttlMilliseconds``, 0 lets the member choose the ID.
    public var lease: Int64 = 0
    public var mode = AcquireRequest.Mode.exclusive
    public var permits: UInt32 = 0
    public var tryOnly = false
    public var delayMilliseconds: UInt64 = 0
    public var label = ""
    /// Unless it is 0, the entry grants the lease with this TTL.
    public var ttlMilliseconds: UInt64 = 0
    /// How long the response may wait until the request is granted.
    public var waitMilliseconds: UInt64 = 0
    /// The name of an election, in place of ``names``.
    public var election: [UInt8] = []
    /// What the candidate announces.
    public var value: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.TakeRequest"
    public static let fields: MessageFields<Self> = [
        .strings(1, "names", \.names), .int64(2, "lease", \.lease),
        .enumeration(3, "mode", "holdfast.v1.LockMode", \.mode), .uint32(4, "permits", \.permits),
        .bool(5, "try_only", \.tryOnly), .uint64(6, "delay_milliseconds", \.delayMilliseconds),
        .string(7, "label", \.label), .uint64(8, "ttl_milliseconds", \.ttlMilliseconds),
        .uint64(9, "wait_milliseconds", \.waitMilliseconds), .bytes(10, "election", \.election),
        .bytes(11, "value", \.value),
    ]
}

public struct TakeResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The fencing token, which is the same in all queues.
    public var token: Int64 = 0
    /// Whether the request holds all its locks, or has won its election. If not, `Wait` returns once it does.
    public var held = false
    /// The tokens as text, in the order of the names.
    public var fences: [String] = []
    public var lease: Int64 = 0
    /// The TTL of the lease, which may be more than was requested.
    public var ttlMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.TakeResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .int64(2, "token", \.token), .bool(3, "held", \.held), .strings(4, "fences", \.fences),
        .int64(5, "lease", \.lease), .uint64(6, "ttl_milliseconds", \.ttlMilliseconds),
    ]
}

/// Identifies the entries of a request by their token, to wait until they are granted or to release them.
public struct PlaceRequest: DescribedMessage {
    public var name = ""
    public var token: Int64 = 0
    /// The names of several locks, in place of ``name``.
    public var names: [String] = []
    /// The name of an election, in place of ``name``.
    public var election: [UInt8] = []
    /// For Release: whether the delay of a holder begins, as at the end of its lease.
    public var beginDelay = false
    /// For Release: whether the lease ends too, unless something else is attached to it.
    public var revokeLease = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PlaceRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .int64(2, "token", \.token), .strings(3, "names", \.names),
        .bytes(4, "election", \.election), .bool(5, "begin_delay", \.beginDelay),
        .bool(6, "revoke_lease", \.revokeLease), .bytes(15, "transaction", \.transaction),
    ]
}

/// Keeps the place of a holder taken for a minimum time.
public struct KeepLockRequest: DescribedMessage {
    public var name = ""
    public var token: Int64 = 0
    /// From now on. With 0 the token is ignored, and all minimum times and delays of the lock end.
    public var milliseconds: UInt64 = 0
    /// In place of ``name``, to end the delay of an election.
    public var election: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.KeepLockRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .int64(2, "token", \.token), .uint64(3, "milliseconds", \.milliseconds),
        .bytes(4, "election", \.election),
    ]
}

/// The entry now holds the lock, was released or is kept, depending on the method.
public struct PlaceResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var leaseRevoked = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PlaceResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .bool(2, "lease_revoked", \.leaseRevoked), .bytes(15, "transaction", \.transaction),
    ]
}

/// Takes away what a lease holds, without letting the next holder start while the former one may still run.
public struct BreakRequest: DescribedMessage {
    public var lease: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.BreakRequest"
    public static let fields: MessageFields<Self> = [.int64(1, "lease", \.lease)]
}

public struct BreakResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The time until the lease runs out; 0 if it held nothing, and was revoked at once.
    public var remainingMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.BreakResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .uint64(2, "remaining_milliseconds", \.remainingMilliseconds),
    ]
}

/// Ends the wait after a restore or a takeover.
public struct FinishRecoveryRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.FinishRecoveryRequest"
    public static let fields: MessageFields<Self> = []
}

/// Requests the holders and waiters of a lock, or the candidates of an election.
public struct DescribeLockRequest: DescribedMessage {
    public var name = ""
    /// The name of an election, in place of ``name``.
    public var election: [UInt8] = []
    /// The most places in the response; 0 for a thousand.
    public var limit: UInt32 = 0

    public init() {}

    public static let name = "holdfast.v1.DescribeLockRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .bytes(2, "election", \.election), .uint32(3, "limit", \.limit),
    ]
}

public struct LockPlace: DescribedMessage {
    public var token: Int64 = 0
    public var mode = AcquireRequest.Mode.exclusive
    public var held = false
    public var label = ""
    public var lease: Int64 = 0
    /// For the first candidate: what it announces.
    public var value: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.LockPlace"
    public static let fields: MessageFields<Self> = [
        .int64(1, "token", \.token), .enumeration(2, "mode", "holdfast.v1.LockMode", \.mode),
        .bool(3, "held", \.held), .string(4, "label", \.label), .int64(5, "lease", \.lease),
        .bytes(6, "value", \.value),
    ]
}

public struct DescribeLockResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The first thousand entries, in queue order.
    public var places: [LockPlace] = []
    /// How long a former holder's place still stays taken, by a delay or a minimum time; 0 if none is.
    public var delayedMilliseconds: UInt64 = 0
    /// For people: the deadlock that keeps the lock taken, with the command that ends it.
    public var deadlock = ""
    /// How long all locks and elections still wait after a restore or a takeover.
    public var recoveryMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.DescribeLockResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "places", \.places),
        .uint64(3, "delayed_milliseconds", \.delayedMilliseconds), .string(4, "deadlock", \.deadlock),
        .uint64(5, "recovery_milliseconds", \.recoveryMilliseconds),
    ]
}

/// holdfast.v1.Locks.
extension AnyMethod {
    static let ofLocks: [AnyMethod] = [
        .locksAcquire, .locksWait, .locksRelease, .locksDescribe, .locksKeep, .locksTake, .locksBreak,
        .locksFinishRecovery,
    ]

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
    public static let locksTake = Method<TakeRequest, TakeResponse>(
        "/holdfast.v1.Locks/Take", .waiting, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let locksBreak = Method<BreakRequest, BreakResponse>(
        "/holdfast.v1.Locks/Break", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let locksFinishRecovery = Method<FinishRecoveryRequest, PlaceResponse>(
        "/holdfast.v1.Locks/FinishRecovery", .unary, json: .standard, page: .none,
        access: .root, effect: .conditionalWrite, needs: .write)
}
