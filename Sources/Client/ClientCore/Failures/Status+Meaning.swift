internal import EtcdAPI
public import GRPC
internal import HoldfastAPI

extension Status {
    /// The status with the code that belongs to its text in etcd's error table.
    ///
    /// etcd sends a few errors of that table, such as "too many requests", with the code Unknown.
    public var recognized: Status {
        // Its snapshots and some other calls pass on the internal form of this error.
        if code == .unknown, message == "auth: permission denied" {
            return Status(.permissionDenied, EtcdError.permissionDenied.message)
        }
        guard code == .unknown, let error = EtcdError(rawValue: message),
            let known = StatusCode(rawValue: Int(error.code.rawValue))
        else { return self }
        return Status(known, message)
    }

    /// Whether the error is transient: the same call may succeed a little later, or on another member.
    var isPassing: Bool {
        switch code {
        case .unavailable, .deadlineExceeded, .cancelled, .aborted: true
        // Proxies reset calls with this code. Texts with this prefix come from gRPC itself and concern messages that cannot be read.
        case .internal: !message.hasPrefix("grpc: ")
        // After a restart all clients log in at once.
        case .resourceExhausted where message.contains(" password checks wait on this "): true
        case .resourceExhausted: message == EtcdError.tooManyRequests.message || isReset
        case .failedPrecondition: message == EtcdError.notSupportedForLearner.message
        case .permissionDenied: isReset
        case .ok, .invalidArgument, .notFound, .alreadyExists, .outOfRange, .unimplemented, .unauthenticated, .unknown,
            .dataLoss:
            false
        }
    }

    /// The condition of a member that has rejected a call because it is sick; nil for other statuses.
    public var declinedHealth: MemberHealth? {
        guard code == .unavailable else { return nil }
        if message == EtcdError.noLeader.message || message.hasPrefix(Failover.unablePrefix) { return .unable }
        return message.hasPrefix(Failover.slowPrefix) ? .slow : nil
    }

    /// Whether a new stream can continue where a stream with this status ended.
    ///
    /// If a member ends a stream permanently, it gives a reason. Proxies close idle streams with any code, or with none.
    public var endsOnlyThisStream: Bool { isPassing || code == .ok || code == .unknown }

    /// Whether a member or a proxy reset the call's stream instead of returning a status.
    var isReset: Bool { message.hasPrefix("stream terminated by RST_STREAM") }
}
