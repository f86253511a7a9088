package import EtcdAPI
package import HoldfastAPI

/// The error of a request: what went wrong, and whether a write was applied.
public struct HoldfastError: Error, Sendable {
    /// Whether a write that failed was applied.
    public enum Outcome: Hashable, Sendable {
        /// The write was not applied, and will not be.
        case notApplied
        /// The write may have been applied, or may still be. If the error has a ``HoldfastError/request``,
        /// ``HoldfastClient/outcome(of:)`` returns what happened.
        case unknown
    }

    /// Distinguishes errors that the client detects itself and that have the same code.
    package enum Cause: Sendable {
        /// No renewal of a lease was confirmed in time. The lease may still exist.
        case unconfirmedLease
        /// A relay or `make-mirror` must read its position again.
        case outdatedPosition
    }

    public var code: Code
    /// Whether the write was applied. It has no meaning for reads.
    public var outcome: Outcome
    /// A description of the error, for people.
    public var message: String
    /// The request ID of the write, for ``HoldfastClient/outcome(of:)``.
    public var request: RequestID?
    /// Set when a watch ends with ``Code/compacted``: the lowest revision at which a read or another watch can start.
    public var restartAt: Revision?
    /// The number that the message mentions, such as the current token, a limit, or the revision since which a name is taken.
    public var current: Int64?

    /// Whether to retry, wait, split or give up.
    package var errorClass = ErrorClass.giveUp
    /// Set if the error is one of etcd's.
    package var etcdError: EtcdError?
    package var cause: Cause?

    /// Set for ``Code/lockTimeout``: the clients that held the lock.
    public var holders: [LockRequest] = []
    /// Set when a wait for a lock ends with ``Code/timedOut``, and the cluster has confirmed that others are ahead.
    package var isLockBusy = false
    /// In a command with two clusters: the one that the error came from, such as `the destination`.
    package var clusterRole: String?
    /// Set for ``Code/taken``: the numbers, counted from 1, of the request's changes whose value has another owner.
    package var takenParts: [Int] = []
    /// Set for ``Code/permissionDenied``.
    package var denied: DeniedRequest?

    public init(_ code: Code, _ outcome: Outcome, _ message: String) {
        self.code = code
        self.outcome = outcome
        self.message = message
        if kind == .unavailable { errorClass = .retry }
    }

    package init(_ code: Code, _ outcome: Outcome, _ message: String, cause: Cause?) {
        self.init(code, outcome, message)
        self.cause = cause
    }
}

extension HoldfastError: CustomStringConvertible {
    public var description: String {
        let meaning = outcome == .notApplied ? "" : " (the write may have been applied)"
        return codeAndMessage + meaning
    }

    /// The code and the message. The code is not repeated if the message already begins with it, as those of registries
    /// do.
    package var codeAndMessage: String {
        let prefix = "holdfast: \(code): "
        return "\(code): \(message.hasPrefix(prefix) ? String(message.dropFirst(prefix.count)) : message)"
    }
}

extension HoldfastError {
    /// The kind of an error. Later releases can add codes, so always have a `default` case.
    ///
    /// Codes with names in capitals come from the cluster: the state of its data did not allow the request.
    public struct Code: Hashable, Sendable, CustomStringConvertible {
        public let name: String

        public init(_ name: String) { self.name = name }

        public var description: String { name }

        /// No member was reachable, or none could execute the request at the moment.
        public static let unavailable = Code("unavailable")
        /// The request did not complete within its timeout.
        public static let timedOut = Code("timed out")
        /// The task that waited for the request was cancelled.
        public static let cancelled = Code("cancelled")
        /// ``HoldfastClient/run()`` has ended, or was never called.
        public static let notRunning = Code("not running")
        /// The session has expired, or may have: code that relies on it must stop.
        public static let sessionExpired = Code("session expired")
        /// The requested revision was compacted.
        public static let compacted = Code("compacted")
        /// The request is not valid.
        public static let invalidArgument = Code("invalid")
        /// The user does not have the permission, or is not logged in.
        public static let permissionDenied = Code("denied")
        /// A limit of the cluster is reached, or its disk is full.
        public static let resourceExhausted = Code("exhausted")
        /// The current state does not allow the request.
        public static let failedPrecondition = Code("refused")
        /// The server does not support the request: it is not Holdfast, or too old.
        public static let unsupported = Code("unsupported")
        /// A member failed for an unknown reason, or its response is not valid.
        public static let failed = Code("failed")
        /// Other clients kept changing what a transaction had read, or another reader has moved a change feed.
        public static let conflict = Code("conflict")
        /// Other clients held a lock for the whole timeout. ``HoldfastError/holders`` names them.
        public static let lockTimeout = Code("lock timeout")
        /// A change feed is new, or its next changes were compacted. Its reader must start from a snapshot.
        public static let snapshotNeeded = Code("snapshot needed")

        /// The write depends on a fencing token that is no longer valid: another client may hold the lock, name or partition.
        public static let staleToken = Code("STALE_TOKEN")
        public static let taken = Code("TAKEN")
        /// The lease, member, user, name or topic does not exist.
        public static let notFound = Code("NOT_FOUND")
        public static let notOwner = Code("NOT_OWNER")
        public static let expired = Code("EXPIRED")
        public static let exists = Code("EXISTS")
        public static let limit = Code("LIMIT")
        public static let busy = Code("BUSY")
        public static let quarantined = Code("QUARANTINED")
        public static let policyRejected = Code("POLICY_REJECTED")
        public static let stalePlan = Code("STALE_PLAN")
        /// The policy of the namespace has another version than expected.
        public static let stalePolicy = Code("STALE_POLICY")
        public static let offsetGone = Code("OFFSET_GONE")
        /// The request was executed at the revision in ``HoldfastError/current``, but the keys and values that it read cannot be returned.
        public static let applied = Code("APPLIED")
        public static let requestMismatch = Code("OPID_MISMATCH")
        public static let requestForgotten = Code("OPID_FORGOTTEN")
        public static let requestAbandoned = Code("OPID_ABANDONED")
    }
}
