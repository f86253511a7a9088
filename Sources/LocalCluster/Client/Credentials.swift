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
}
