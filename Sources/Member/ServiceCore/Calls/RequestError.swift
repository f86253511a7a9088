package import Coordination
package import EtcdAPI
public import GRPC
package import HoldfastAPI
package import MVCC
package import Protobuf
internal import Raft
public import Replica

/// The error that a client gets: a gRPC status, whether the request may have been applied, and what to do about it.
public struct RequestError: Error, Hashable {
    /// What the error means for the data. Sent in the trailer `holdfast-outcome`.
    public enum Outcome: String, Sendable, Hashable {
        case notApplied = "not-applied"
        case unknown
    }

    public var code: StatusCode
    public var message: String
    public var outcome: Outcome
    /// Set if only another attempt with the same request ID may have been applied. Sent in the trailer `holdfast-attempt`.
    package var rejectsAttempt = false
    /// Sent in the trailer `holdfast-class`.
    package var errorClass: ErrorClass
    /// Reasons for programs. Each is sent as a `google.rpc.ErrorInfo`.
    var reasons: [Reason] = []

    struct Reason: Hashable {
        let code: String
        var current: Int64
        /// The part of the request that caused the error, counted from 1; 0 for the whole request.
        var part: Int
    }

    public init(_ code: StatusCode, _ message: String, outcome: Outcome = .notApplied) {
        self.code = code
        self.message = message
        self.outcome = outcome
        errorClass = ErrorClass(statusCode: code.rawValue)
    }

    /// For an error whose class does not follow from its code.
    package init(_ code: StatusCode, _ message: String, _ errorClass: ErrorClass, outcome: Outcome = .notApplied) {
        self.init(code, message, outcome: outcome)
        self.errorClass = errorClass
    }

    /// A request that cannot be decoded.
    package init(_ error: ProtobufError) {
        switch error {
        case .tooDeep: self.init(.invalidArgument, "holdfast: transactions nest at most 15 deep")
        case .tooManyElements:
            let most = ProtobufLimits.request.elementsMax
            self.init(.invalidArgument, "holdfast: the lists of a request have at most \(most) elements in all", .split)
        // All gRPC libraries use this status. No client that uses such a library sends these bytes.
        default: self.init(.internal, "grpc: error unmarshalling request: \(error)", .giveUp)
        }
    }

    package init(_ error: EtcdError, outcome: Outcome = .notApplied) {
        self.init(
            StatusCode(rawValue: Int(error.code.rawValue)) ?? .unknown, error.message, ErrorClass(error),
            outcome: outcome)
    }

    /// An error of the store. The request was not applied.
    package init(_ error: StoreError) {
        switch error {
        case .keyNotProvided: self.init(EtcdError.emptyKey)
        case .keyNotFound: self.init(EtcdError.keyNotFound)
        case .valueProvided: self.init(EtcdError.valueProvided)
        case .leaseProvided: self.init(EtcdError.leaseProvided)
        case .leaseNotFound: self.init(EtcdError.leaseNotFound)
        case .tooManyOperations: self.init(EtcdError.tooManyOperations)
        case .duplicateKey: self.init(EtcdError.duplicateKey)
        case .compacted: self.init(EtcdError.compacted)
        case .futureRevision: self.init(EtcdError.futureRevision)
        case .invalidSortOption: self.init(EtcdError.invalidSortOption)
        case .requestTooLarge: self.init(EtcdError.requestTooLarge)
        case .leaseExists: self.init(EtcdError.leaseExists)
        case .noSpace: self.init(EtcdError.noSpace)
        case .corrupt: self.init(EtcdError.corrupt)
        case .reservedKey: self.init(.invalidArgument, error.message)
        case .overBudget: self.init(.invalidArgument, error.message, .split)
        }
    }

    /// An error of the replica.
    public init(_ rejection: RequestFailureReason) {
        let outcome: Outcome = rejection.isDefinite ? .notApplied : .unknown
        switch rejection {
        case .noLeader: self.init(.noLeader, outcome: outcome)
        case .timedOutBeforeHandOver, .timedOut: self.init(.timeout, outcome: outcome)
        case .leaderLost: self.init(.timeoutDueToLeaderFail, outcome: outcome)
        case .tooManyRequests: self.init(.tooManyRequests, outcome: outcome)
        case .tooLarge: self.init(.requestTooLarge, outcome: outcome)
        case .diskFull:
            self.init(.resourceExhausted, Failover.diskFull, .diskFull, outcome: outcome)
        case .membership(let reason): self.init(reason)
        case .featureLevel(let needed, let members):
            let names = members.map(\.description).joined(separator: ", ")
            let remedy =
                members.isEmpty
                ? "the upgrade of the cluster is not finished; run `holdfast upgrade finish`"
                : "every member must have started with a release that supports it; start or upgrade: \(names)"
            self.init(
                .failedPrecondition, "holdfast: this needs feature level \(needed): \(remedy)", .featureLevel,
                outcome: outcome)
        case .stopping: self.init(.stopped, outcome: outcome)
        }
    }
}

/// Errors of membership changes, with etcd's messages where it has them.
extension RequestError {
    init(_ rejection: MembershipError) {
        switch rejection {
        case .unknownMember, .removedBefore: self.init(EtcdError.memberNotFound)
        case .alreadyMember: self.init(EtcdError.memberExists)
        case .peerURLTaken: self.init(EtcdError.peerURLExists)
        case .noPeerURL, .addressTooLong: self.init(EtcdError.memberBadURLs)
        case .notLearner: self.init(EtcdError.memberNotLearner)
        case .notCaughtUp: self.init(EtcdError.learnerNotReady)
        case .unhealthy: self.init(EtcdError.unhealthy)
        case .tooManyLearners: self.init(EtcdError.tooManyLearners)
        // etcd's tables have status codes for these two errors, but all its releases send them without one.
        case .notEnoughStarted: self.init(.unknown, EtcdError.memberNotEnoughStarted.message)
        case .transferFailed:
            // The target may still campaign, and then it or a third member becomes the leader.
            self.init(.leaderTransferTimeout, outcome: .unknown)
        case .staleToken:
            self.init(RegistryError(.staleToken, "a fencing token of this change of the members is no longer valid"))
        case .notVoter: self.init(EtcdError.badLeaderTransferee)
        case .malformed: self.init(.invalidArgument, "holdfast: the change has no steps, or too many")
        case .memberIsZero: self.init(.invalidArgument, "holdfast: the member ID must not be 0")
        case .noVoters: self.init(.failedPrecondition, "holdfast: the cluster would have no voting member left")
        case .tooManyMembers: self.init(.failedPrecondition, "holdfast: the cluster has its maximum number of members")
        case .changeInProgress:
            self.init(.failedPrecondition, "holdfast: another membership change is in progress; retry later", .wait)
        case .transferInProgress:
            self.init(
                .failedPrecondition, "holdfast: leadership is being transferred to another member; retry later", .wait)
        }
    }
}

/// Errors of authentication, with etcd's messages where it has them.
extension RequestError {
    package init(_ rejection: AuthError) {
        switch rejection {
        case .userEmpty: self.init(EtcdError.userEmpty)
        case .permissionDenied: self.init(EtcdError.permissionDenied)
        case .oldRevision: self.init(EtcdError.authOldRevision)
        case .rootUserNotFound: self.init(EtcdError.rootUserNotExist)
        case .rootRoleNotGranted: self.init(EtcdError.rootRoleNotExist)
        case .userExists: self.init(EtcdError.userAlreadyExist)
        case .userNotFound: self.init(EtcdError.userNotFound)
        case .roleEmpty: self.init(EtcdError.roleEmpty)
        case .roleExists: self.init(EtcdError.roleAlreadyExist)
        case .roleNotFound: self.init(EtcdError.roleNotFound)
        case .roleNotGranted: self.init(EtcdError.roleNotGranted)
        case .permissionNotGranted: self.init(EtcdError.permissionNotGranted)
        case .invalidManagement: self.init(EtcdError.invalidAuthManagement)
        case .notEnabled: self.init(EtcdError.authNotEnabled)
        case .authenticationFailed: self.init(EtcdError.authenticationFailed)
        case .nameTooLong: self.init(.invalidArgument, "holdfast: a name has at most \(AuthLimits.nameBytesMax) bytes")
        case .malformedHash: self.init(.invalidArgument, "holdfast: invalid password hash")
        case .storeFull:
            self.init(
                .resourceExhausted,
                "holdfast: users and roles would exceed their limit of \(AuthLimits.recordBytesMax >> 20) MiB")
        case .tooManyTokens:
            self.init(
                .resourceExhausted,
                "holdfast: the cluster has its maximum of \(AuthLimits.tokensMax) auth tokens; retry when some have expired",
                .wait
            )
        case .certificateRevoked: self.init(.permissionDenied, "holdfast: \(Advice.revokedCertificate)")
        case .tooManyRevocations:
            self.init(
                .resourceExhausted,
                "holdfast: \(AuthLimits.revokedKeysMax) certificates are revoked and have not expired; replace their CA"
            )
        case .tooManyRoles:
            self.init(.resourceExhausted, "holdfast: a user has at most \(AuthLimits.rolesPerUserMax) roles")
        case .tooManyPermissions:
            self.init(
                .resourceExhausted, "holdfast: a role has at most \(AuthLimits.permissionsPerRoleMax) permissions")
        }
    }

    static let memberIsStarting = RequestError(
        .unavailable, "holdfast: this member is still starting; retry later, or use another member")

    /// etcd's own message if a password is given for a user who has none. etcd has no status code for it.
    package static let passwordForNoPasswordUser = RequestError(
        .unknown, "auth: authentication failed, password was given for no password user")

    /// The error as gRPC libraries print it. A rejected watcher has this text as its cancel reason.
    var rpcText: String {
        guard let error = EtcdError(rawValue: message) else { return message }
        return error.rpcText
    }
}
