#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import HoldfastAPI

extension HoldfastError {
    /// What a program can do about an error. Each code belongs to exactly one kind, and later releases add no kinds.
    public enum Kind: Hashable, Sendable, CaseIterable {
        /// The cluster cannot serve the request now: retry later.
        case unavailable
        /// The task or the client was stopped.
        case cancelled
        /// A session, lock, leadership or partition is lost: stop the work that relies on it.
        case lost
        /// The current data does not allow the request: read again, and decide.
        case conflict
        /// The history that the request needs is gone: start from the current data.
        case historyGone
        case notFound
        /// A quota or another limit is reached.
        case limit
        /// The request can never succeed as it is, or not with this server.
        case invalid
        case permissionDenied
        /// A fault of a member, or a code that this release does not know.
        case other
    }

    public var kind: Kind {
        switch code {
        case .unavailable, .timedOut, .busy: .unavailable
        case .cancelled, .notRunning: .cancelled
        case .sessionExpired, .staleToken: .lost
        case .conflict, .lockTimeout, .failedPrecondition, .taken, .notOwner, .exists, .quarantined, .stalePlan,
            .stalePolicy:
            .conflict
        case .compacted, .snapshotNeeded, .offsetGone, .requestForgotten: .historyGone
        case .notFound, .expired: .notFound
        case .resourceExhausted, .limit: .limit
        case .invalidArgument, .unsupported, .policyRejected, .requestMismatch, .requestAbandoned: .invalid
        case .permissionDenied: .permissionDenied
        default: .other
        }
    }
}

extension HoldfastError {
    /// Whether calls that go on until they are cancelled wait for its end: an outage, an overload, a quota or a lack of space.
    package var isPassing: Bool {
        #if Mutations
            if code == .resourceExhausted, hasMutation(.fullDiskEndsCampaign) { return false }
        #endif
        // The cluster has made room for other clients while a write was repeated. The next one gets a new client ID.
        if code == .requestForgotten { return request?.isNamed == false }
        return isOutage || isQuota || (kind == .limit && message.hasSuffix("; retry later"))
    }

    /// A watch beyond a quota ends with the other code.
    package var isQuota: Bool { (kind == .limit || code == .failedPrecondition) && message.contains("the quota of ") }

    package var lacksFeatureLevel: Bool { code == .failedPrecondition && message.contains("needs feature level") }

    /// Whether the request is beyond the member's limit, or that of gRPC.
    package var isTooLarge: Bool { message.contains("too large") || message.contains("larger than") }

    /// Whether the parts of a transaction might be accepted.
    package var exceedsTransaction: Bool { isTooLarge || message.contains(EtcdError.tooManyOperations.message) }

    var isWriteRate: Bool { isQuota && message.contains(" writes per second") }

    /// Whether the cluster is unavailable, overloaded, out of space or stopped by a CORRUPT alarm, as in a planned move.
    /// As with etcd, only the message tells these from other limits.
    var isOutage: Bool {
        let shortages = [
            EtcdError.noSpace.message, EtcdError.tooManyRequests.message,
            Failover.diskFull,
        ]
        return (kind == .unavailable && !isLockBusy) || (kind == .limit && shortages.contains(message))
            || message == EtcdError.corrupt.message
    }
}
