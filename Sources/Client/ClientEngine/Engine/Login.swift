internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// The auth token of the user. The client requests it with the first call, and again when it is no longer valid; calls
/// wait in the meantime.
package struct Login {
    enum Admission {
        case ready
        /// The call waits, and the engine must request a token.
        case mustRequest
        case waits
    }

    private enum State {
        case unknown
        case requested
        case known
        /// The cluster does not use authentication.
        case unneeded
    }

    /// A new token can be invalid by the time of the retry: users changed again, or the retry went to an etcd member that restarted.
    package static let renewalsMax = 10

    /// The auth token that is sent while authentication is off. Without one, calls would run as the user of the client
    /// certificate once authentication is enabled.
    private static let placeholder = "none"

    /// Whether the client has a certificate too.
    var hasCertificate = false

    private var state = State.unknown
    private var waiting: [PendingCall] = []
    private var isPasswordRejected = false
    /// The auth token of the last grant or renewal of a lease.
    private var leaseToken: String?

    /// The auth token. It is kept until there is a new one, because a call that is retried without one would run as the
    /// user of the client's certificate.
    private(set) var token: String?

    /// etcd 3.4 rejects a login that carries a token which is no longer valid.
    func token(for method: AnyMethod) -> String? {
        method == .authenticate ? nil : usesLeaseToken(method) ? leaseToken : token
    }

    /// Whether a call uses ``leaseToken``. After a password change the login fails, but members still renew and revoke
    /// a lease with the auth token that they have seen for it. The call tries one member after the other.
    func usesLeaseToken(_ method: AnyMethod) -> Bool {
        isPasswordRejected && (method == .leaseKeepAlive || method == .leaseRevoke) && leaseToken != nil
    }

    mutating func succeeded(_ call: PendingCall) {
        let method = call.request.method
        if method == .leaseKeepAlive || method == .leaseGrant || method == .locksTake { leaseToken = call.token }
    }

    mutating func admit(_ call: PendingCall) -> Admission {
        // The last attempt logs in, because the password may be right again.
        if usesLeaseToken(call.request.method), call.staleTokens < Self.renewalsMax { return .ready }
        switch state {
        case .known, .unneeded: return .ready
        case .requested:
            waiting.append(call)
            return .waits
        case .unknown:
            state = .requested
            waiting.append(call)
            return .mustRequest
        }
    }

    /// Handles the response to the login. Returns the calls that waited, each with the error that prevents sending it, if any.
    mutating func responded(_ result: CallResult) -> [(PendingCall, HoldfastError?)] {
        defer { waiting = [] }
        isPasswordRejected = false
        switch result {
        case .success(let response):
            guard let token = try? AuthenticateResponse(decoding: response.message).token else {
                return responded(
                    .failure(HoldfastError(.failed, .notApplied, "invalid response from the member to a login")))
            }
            (state, self.token) = token.isEmpty ? (.unneeded, nil) : (.known, token)
            return waiting.map { ($0, nil) }
        case .failure(let error) where error.etcdError == .authNotEnabled:
            // Older releases of etcd reject the placeholder, which leads to another login.
            (state, token) = (.unneeded, hasCertificate && token != Self.placeholder ? Self.placeholder : nil)
            return waiting.map { ($0, nil) }
        case .failure(let error):
            (state, isPasswordRejected) = (.unknown, error.isWrongPassword)
            return waiting.map {
                ($0, usesLeaseToken($0.request.method) && $0.staleTokens < Self.renewalsMax ? nil : error)
            }
        }
    }

    /// Whether a call was rejected only because of its auth token, and should be retried with a new one. The next call
    /// then requests the token.
    mutating func mustRenew(after error: HoldfastError, _ call: PendingCall) -> Bool {
        guard error.errorClass == .logIn, call.request.method != .authenticate else { return false }
        call.staleRun = (call.attempts == call.staleRun.lastAttempt + 1 ? call.staleRun.count + 1 : 1, call.attempts)
        guard call.staleRun.count <= Self.renewalsMax else { return false }
        forgetToken(of: call)
        return true
    }

    mutating func forgetToken(of call: PendingCall) {
        // Another call may have led to a new token already.
        if call.token == token, !isRequested { state = .unknown }
    }

    private var isRequested: Bool {
        if case .requested = state { return true }
        return false
    }

    mutating func remove(_ ticket: RoutedCallID) { waiting.removeAll { $0.ticket == ticket } }
}
