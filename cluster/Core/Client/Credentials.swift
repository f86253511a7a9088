internal import EtcdAPI
internal import GRPC

/// The user of a cluster that requires a login, from the variables that `holdfast` reads.
public struct Credentials: Hashable, Sendable {
    public let user: String
    public let password: String

    /// Nil if no user is set.
    public init?(_ environment: [String: String]) {
        func value(_ name: String) -> String? {
            ["HOLDFAST_", "ETCDCTL_"].lazy.compactMap { environment[$0 + name] }.first { !$0.isEmpty }
        }
        guard let text = value("USER") else { return nil }
        if let password = value("PASSWORD") {
            (user, self.password) = (text, password)
        } else {
            user = String(text.prefix { $0 != ":" })
            password = String(text.dropFirst(user.count + 1))
        }
    }

    /// Returns the metadata for further calls; none if authentication is off.
    func logIn(_ client: UnaryClient, timeout: Duration) throws(CallError) -> Metadata {
        var metadata = Metadata()
        do throws(CallError) {
            let response: AuthenticateResponse = try client.call(
                .authenticate, AuthenticateRequest(name: user, password: password), timeout: timeout)
            metadata.append("token", response.token, isSensitive: true)
        } catch {
            guard error.etcdError == .authNotEnabled else { throw error }
        }
        return metadata
    }
}

extension CallError {
    /// Whether the call has failed for lack of a user, a password or a permission.
    var needsLogin: Bool {
        [.userEmpty, .authenticationFailed, .permissionDenied].contains(etcdError)
    }

    var hasOldToken: Bool { [.invalidAuthToken, .authOldRevision].contains(etcdError) }
}
