package import EtcdAPI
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
    /// Whether the error is temporary: an outage, an overload, a quota or a lack of space. Long-running calls wait
    /// until it ends.
    package var isPassing: Bool {
        // The cluster has evicted the client ID while a write was being retried. The next write gets a new client ID.
        if code == .requestForgotten { return request?.isNamed == false }
        return isOutage || errorClass.action == .wait
    }

    package var isQuota: Bool { errorClass == .quota || isWriteRate }

    package var isWriteRate: Bool { errorClass == .writeRate }

    package var lacksFeatureLevel: Bool { errorClass == .featureLevel }

    /// Whether one of Holdfast's own methods has failed because the server is etcd.
    package var isFromEtcd: Bool { code == .unsupported && !lacksFeatureLevel }

    /// Whether the request has more bytes than the member or gRPC accepts.
    package var isTooLarge: Bool { errorClass == .tooLarge }

    /// Whether the request might be accepted if it is split into smaller ones.
    package var needsSplit: Bool { errorClass.action == .split }

    /// Whether the cluster's data does not continue what a reader has seen.
    package var isOfOtherHistory: Bool { errorClass == .otherHistory || isOfRestore }

    package var isOfRestore: Bool { errorClass == .restored }

    /// Whether the endpoints are not those of this client's cluster. Only a new client can use them.
    package var isOfOtherCluster: Bool { errorClass == .otherCluster }

    package var isWrongPassword: Bool { etcdError == .authenticationFailed }

    /// The password is wrong, or the client has none and needs one.
    package var isLoginFailure: Bool { isWrongPassword || etcdError == .userEmpty }

    /// Whether the cluster is unavailable, overloaded, out of space or stopped by a CORRUPT alarm, as in a planned move.
    package var isOutage: Bool {
        (kind == .unavailable && !isLockBusy) || (kind == .limit && errorClass == .retry)
            || [.noSpace, .diskFull, .corrupt].contains(errorClass)
    }

    package static func otherHistory(_ code: Code, of subject: String? = nil) -> HoldfastError {
        var error = HoldfastError(
            code, .notApplied, (subject.map { "\($0): " } ?? "") + CursorFields.divergedMessage)
        error.errorClass = .otherHistory
        return error
    }
}

extension HoldfastError {
    /// Converts the rejection of a cursor into the error code that readers of this method expect for a gap.
    package func forReader(of method: AnyMethod) -> HoldfastError {
        var error = self
        error.code =
            method == .watch ? .compacted : method.service.hasSuffix(".Topics") ? .offsetGone : .failedPrecondition
        if method == .watch { error.restartAt = current.map { Revision($0) } }
        return error
    }
}
