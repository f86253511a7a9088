// swift-format-ignore-file
// Generated from Definitions/holdfast/locks.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

/// Joins the queue of a lock. The entry exists as long as its lease.
public struct AcquireRequest: DescribedMessage {
    public var name: String = ""
    public var lease: Int64 = 0
    public var mode: AcquireRequest.Mode = .exclusive
    /// With PERMIT: the maximum number of holders at the same time.
    public var permits: UInt32 = 0
    /// Fail with TAKEN instead of waiting if the lock is not free.
    public var tryOnly: Bool = false
    /// How long this holder's place stays taken if its lease ends before a release. For resources that cannot check fencing tokens.
    public var delayMilliseconds: UInt64 = 0
    /// A description of the holder, for people.
    public var label: String = ""
    /// An encoded etcdserverpb.TxnRequest. It is executed atomically with the request.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AcquireRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .int64(2, "lease", \.lease),
        .enumeration(3, "mode", "holdfast.v1.LockMode", \.mode),
        .uint32(4, "permits", \.permits),
        .bool(5, "try_only", \.tryOnly),
        .uint64(6, "delay_milliseconds", \.delayMilliseconds),
        .string(7, "label", \.label),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct AcquireResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The entry's fencing token, which is higher than those of all earlier entries.
    public var token: Int64 = 0
    /// Whether the entry holds the lock now.
    public var held: Bool = false
    /// The number of entries ahead in the queue.
    public var behind: UInt64 = 0
    /// The token as text, for the metadata holdfast-fence.
    public var fence: String = ""
    /// An encoded etcdserverpb.TxnResponse. If its conditions did not hold, no entry was created.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AcquireResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "token", \.token),
        .bool(3, "held", \.held),
        .uint64(4, "behind", \.behind),
        .string(5, "fence", \.fence),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Identifies the entries of a request by their token, to wait until they are granted or to release them.
public struct PlaceRequest: DescribedMessage {
    public var name: String = ""
    public var token: Int64 = 0
    /// In place of name: all locks of a request to Take, or its election.
    public var names: [String] = []
    public var election: [UInt8] = []
    /// For Release: the delay of a holder begins, as at the end of its lease.
    public var beginDelay: Bool = false
    /// For Release: the lease ends too, unless something else is attached to it.
    public var revokeLease: Bool = false
    /// For Release: an encoded etcdserverpb.TxnRequest. Both are executed, or neither.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PlaceRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .int64(2, "token", \.token),
        .strings(3, "names", \.names),
        .bytes(4, "election", \.election),
        .bool(5, "begin_delay", \.beginDelay),
        .bool(6, "revoke_lease", \.revokeLease),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// The entry now holds the lock, was released or is kept, depending on the method.
public struct PlaceResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// For Release with revoke_lease.
    public var leaseRevoked: Bool = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PlaceResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bool(2, "lease_revoked", \.leaseRevoked),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Requests the holders and waiters of a lock, or the candidates of an election.
public struct DescribeLockRequest: DescribedMessage {
    public var name: String = ""
    /// In place of name.
    public var election: [UInt8] = []
    /// The most places in the response; 0 for a thousand.
    public var limit: UInt32 = 0

    public init() {}

    public static let name = "holdfast.v1.DescribeLockRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .bytes(2, "election", \.election),
        .uint32(3, "limit", \.limit),
    ]
}

public struct DescribeLockResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The first thousand entries, in queue order.
    public var places: [LockPlace] = []
    /// How long a former holder's place still stays taken, by a delay or a minimum time.
    public var delayedMilliseconds: UInt64 = 0
    /// For people: the deadlock that keeps the lock taken, with the command that ends it.
    public var deadlock: String = ""
    /// How long all locks and elections still wait after a restore or a takeover.
    public var recoveryMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.DescribeLockResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "places", \.places),
        .uint64(3, "delayed_milliseconds", \.delayedMilliseconds),
        .string(4, "deadlock", \.deadlock),
        .uint64(5, "recovery_milliseconds", \.recoveryMilliseconds),
    ]
}

public struct LockPlace: DescribedMessage {
    public var token: Int64 = 0
    public var mode: AcquireRequest.Mode = .exclusive
    public var held: Bool = false
    public var label: String = ""
    public var lease: Int64 = 0
    /// For the first candidate: what it announces.
    public var value: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.LockPlace"
    public static let fields: MessageFields<Self> = [
        .int64(1, "token", \.token),
        .enumeration(2, "mode", "holdfast.v1.LockMode", \.mode),
        .bool(3, "held", \.held),
        .string(4, "label", \.label),
        .int64(5, "lease", \.lease),
        .bytes(6, "value", \.value),
    ]
}

/// Keeps the place of a holder taken for a minimum time.
public struct KeepLockRequest: DescribedMessage {
    public var name: String = ""
    public var token: Int64 = 0
    /// From now on, up to 31 days. It also passes in an outage, by the leader's time of day: the next Acquire shortens it.
    /// With 0 the minimum time and delay of this token end, unless it is shared; with the token 0, all those of the lock.
    public var milliseconds: UInt64 = 0
    /// In place of name, to end the delay of an election.
    public var election: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.KeepLockRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .int64(2, "token", \.token),
        .uint64(3, "milliseconds", \.milliseconds),
        .bytes(4, "election", \.election),
    ]
}

/// Joins the queues of several locks, or an election, in one entry. It can also grant the lease, and wait.
public struct TakeRequest: DescribedMessage {
    public var names: [String] = []
    /// With ttl_milliseconds, 0 lets the member choose the ID.
    public var lease: Int64 = 0
    /// These are as in AcquireRequest, for all locks. An election is exclusive, and has no label.
    public var mode: AcquireRequest.Mode = .exclusive
    public var permits: UInt32 = 0
    public var tryOnly: Bool = false
    public var delayMilliseconds: UInt64 = 0
    public var label: String = ""
    /// Unless it is 0, the entry grants the lease with this TTL, or renews it if it exists. A request that is rejected grants none.
    public var ttlMilliseconds: UInt64 = 0
    /// For how long the response may wait until the request holds. The member does not renew the lease meanwhile.
    public var waitMilliseconds: UInt64 = 0
    /// In place of names. The candidate is the key <election>/<lease in hexadecimal digits>, as with etcd's clients.
    public var election: [UInt8] = []
    /// What the candidate announces.
    public var value: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.TakeRequest"
    public static let fields: MessageFields<Self> = [
        .strings(1, "names", \.names),
        .int64(2, "lease", \.lease),
        .enumeration(3, "mode", "holdfast.v1.LockMode", \.mode),
        .uint32(4, "permits", \.permits),
        .bool(5, "try_only", \.tryOnly),
        .uint64(6, "delay_milliseconds", \.delayMilliseconds),
        .string(7, "label", \.label),
        .uint64(8, "ttl_milliseconds", \.ttlMilliseconds),
        .uint64(9, "wait_milliseconds", \.waitMilliseconds),
        .bytes(10, "election", \.election),
        .bytes(11, "value", \.value),
    ]
}

public struct TakeResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The same in all queues.
    public var token: Int64 = 0
    /// Whether the request holds all its locks, or leads. If not, Wait returns once it does.
    public var held: Bool = false
    /// The tokens as text, in the order of the names, for the metadata holdfast-fence.
    public var fences: [String] = []
    public var lease: Int64 = 0
    /// The TTL of the lease, which may be more than was requested.
    public var ttlMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.TakeResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "token", \.token),
        .bool(3, "held", \.held),
        .strings(4, "fences", \.fences),
        .int64(5, "lease", \.lease),
        .uint64(6, "ttl_milliseconds", \.ttlMilliseconds),
    ]
}

/// Takes away what a lease holds, without letting the next holder start while the former one may still run.
public struct BreakRequest: DescribedMessage {
    public var lease: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.BreakRequest"
    public static let fields: MessageFields<Self> = [
        .int64(1, "lease", \.lease),
    ]
}

public struct BreakResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The time until the lease runs out; 0 if it held nothing, and was revoked at once.
    public var remainingMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.BreakResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "remaining_milliseconds", \.remainingMilliseconds),
    ]
}

/// Ends the wait after a restore or a takeover.
public struct FinishRecoveryRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.FinishRecoveryRequest"
    public static let fields: MessageFields<Self> = []
}

extension AcquireRequest {
    /// The lock mode: exclusive, shared, or one permit of a semaphore.
    public struct Mode: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let exclusive = Self(rawValue: 0)
        public static let shared = Self(rawValue: 1)
        public static let permit = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// holdfast.v1.Locks.
extension AnyMethod {
    /// Joins the queue of one lock. A lease can have one entry in it; a repeated request returns that entry.
    public static let locksAcquire = Method<AcquireRequest, AcquireResponse>(
        "/holdfast.v1.Locks/Acquire", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Returns when the entry holds the lock; fails with STALE_TOKEN if the entry no longer exists. Can be called on any member, and repeatedly.
    public static let locksWait = Method<PlaceRequest, PlaceResponse>(
        "/holdfast.v1.Locks/Wait", .waiting, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Releases the lock, or leaves the queue.
    public static let locksRelease = Method<PlaceRequest, PlaceResponse>(
        "/holdfast.v1.Locks/Release", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    public static let locksDescribe = Method<DescribeLockRequest, DescribeLockResponse>(
        "/holdfast.v1.Locks/Describe", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Keeps the place of a holder taken for a minimum time, also if it is released or its lease ends before. Fails with STALE_TOKEN unless the
    /// entry holds the lock.
    public static let locksKeep = Method<KeepLockRequest, PlaceResponse>(
        "/holdfast.v1.Locks/Keep", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Joins the queues of up to 16 locks, or an election, in one entry. It can also grant the lease, and wait.
    public static let locksTake = Method<TakeRequest, TakeResponse>(
        "/holdfast.v1.Locks/Take", .waiting, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Makes the tokens of a lease stale, and rejects its renewals. What it holds passes on when its client revokes it, or when it runs out.
    /// A lease that holds no lock, leadership, partition or item is revoked at once.
    public static let locksBreak = Method<BreakRequest, BreakResponse>(
        "/holdfast.v1.Locks/Break", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Ends the wait for former holders after a restore, a takeover or a migration.
    public static let locksFinishRecovery = Method<FinishRecoveryRequest, PlaceResponse>(
        "/holdfast.v1.Locks/FinishRecovery", .unary, json: .standard, page: .none,
        access: .root, effect: .conditionalWrite, needs: [.write])
}

extension APISchema {
    static let messagesLocks: [MessageDescriptor] = [
        AcquireRequest.descriptor,
        AcquireResponse.descriptor,
        PlaceRequest.descriptor,
        PlaceResponse.descriptor,
        DescribeLockRequest.descriptor,
        DescribeLockResponse.descriptor,
        LockPlace.descriptor,
        KeepLockRequest.descriptor,
        TakeRequest.descriptor,
        TakeResponse.descriptor,
        BreakRequest.descriptor,
        BreakResponse.descriptor,
        FinishRecoveryRequest.descriptor,
    ]
}
