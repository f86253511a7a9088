internal import Arguments
internal import LinuxSystem

extension ClientConfiguration {
    /// Replaces the environment of this process for the configurations that this task creates.
    @TaskLocal package static var replacedEnvironment: [String: String]?

    /// A simulated cluster does not know the tokens of a lock under which the process runs.
    static var environment: [String: String] {
        replacedEnvironment ?? (CurrentSimulation.system == nil ? ProgramEnvironment.read() : [:])
    }

    /// Creates a configuration from the environment variables of `holdfast`. Without `HOLDFAST_ENDPOINTS` the endpoint
    /// is `127.0.0.1:2379`.
    ///
    /// It reads the variables for the endpoints, the timeout, the user and TLS, and etcdctl's variables where
    /// Holdfast's are not set. Like every configuration, it has the ``fencingTokens`` in `HOLDFAST_FENCE`.
    ///
    /// - Parameter variables: used in place of the environment of this process.
    /// - Throws: ``HoldfastError`` with the name of a variable that is not valid.
    public static func fromEnvironment(_ variables: [String: String]? = nil) throws(HoldfastError) -> Self {
        let variables = Variables(all: variables ?? ProgramEnvironment.read())
        var endpoints = try variables.value("ENDPOINTS", .endpoints) ?? ["127.0.0.1:2379"]
        if try variables.value("INSECURE_TRANSPORT", .switch) == false {
            endpoints = endpoints.map { $0.contains("://") ? $0 : "https://\($0)" }
        }
        var configuration = try Self(
            endpoints: endpoints, fencingTokens: FencingToken.all(inEnvironment: variables.all))
        if let timeout = try variables.value("TIMEOUT", or: "COMMAND_TIMEOUT", .duration) {
            configuration.requestTimeout = timeout
        }
        configuration.tls.trustedCAFile = try variables.text("CACERT")
        configuration.tls.certificateFile = try variables.text("CERT")
        configuration.tls.keyFile = try variables.text("CERT_KEY", or: "KEY")
        configuration.tls.skipsCertificateVerification =
            try variables.value("INSECURE_SKIP_TLS_VERIFY", .switch) ?? false
        if let text = try variables.text("USER") {
            guard let user = User(variable: text, password: try variables.text("PASSWORD")) else {
                throw problem("missing password of \(text): set HOLDFAST_PASSWORD")
            }
            configuration.user = user
        }
        return configuration
    }

    private struct Variables {
        let all: [String: String]

        /// - Parameter other: etcdctl's name, if it differs. An empty variable counts as not set.
        func value<Value>(_ name: String, or other: String? = nil, _ type: FlagValueType<Value>)
            throws(HoldfastError) -> Value?
        {
            for variable in ["HOLDFAST_\(name)", "ETCDCTL_\(other ?? name)"] {
                guard let text = all[variable], !text.isEmpty else { continue }
                guard let value = type.read(text) else { throw problem("\(variable) \(text): use \(type.allowed)") }
                return value
            }
            return nil
        }

        func text(_ name: String, or other: String? = nil) throws(HoldfastError) -> String? {
            try value(name, or: other, .text(name))
        }
    }
}

extension ClientConfiguration.User {
    /// Parses `NAME:PASSWORD`, or `NAME` with a separate password. Nil if there is no password in either.
    package init?(_ text: String, orPassword password: String?) {
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard let password = parts.count == 2 ? parts[1] : password else { return nil }
        self.init(parts[0], password: password)
    }

    /// Parses `HOLDFAST_USER`. If it ends with a colon and `password`, all before that is the name, which may itself
    /// contain colons.
    package init?(variable text: String, password: String?) {
        if let password, text.hasSuffix(":\(password)") {
            self.init(String(text.dropLast(password.count + 1)), password: password)
        } else {
            self.init(text, orPassword: password)
        }
    }
}

extension FencingToken {
    /// The variable that passes fencing tokens to child processes, separated by spaces.
    package static let variable = "HOLDFAST_FENCE"

    /// An invalid token is an error. Ignoring it would allow writes that must depend on the lock.
    package static func all(inEnvironment variables: [String: String]) throws(HoldfastError) -> [FencingToken] {
        try (variables[variable] ?? "").split(separator: " ").map { text throws(HoldfastError) in
            guard let token = FencingToken(String(text)) else {
                throw HoldfastError(
                    .invalidArgument, .notApplied, "\(variable) \(text): use a token such as held/jobs=42")
            }
            return token
        }
    }
}
