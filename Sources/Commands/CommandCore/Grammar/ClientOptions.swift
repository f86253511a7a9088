package import Holdfast
internal import LinuxSystem

/// The options that all commands share: the endpoints, timeouts, credentials and the output format.
package struct ClientOptions: Hashable, Sendable {
    package var endpoints = ["127.0.0.1:2379"]
    /// For addresses that stand for a name: the name that their certificates must have.
    package var certificateNames: [String: String] = [:]
    package var timeout = Duration.seconds(5)
    package var format = OutputFormat.simple
    package var notation = ByteNotation.text
    /// Whether to print bytes as escapes. Unlike `notation` this does not affect input. It is etcdctl's meaning of `--hex`.
    package var writesEscapes = false
    package var user: HoldfastClient.Configuration.User?
    package var security = HoldfastClient.Configuration.TLSSettings()
    /// How errors name the cluster, if the command has two.
    package var clusterRole: String?
    /// The time limit for one connection attempt, followed by the keepalive settings; nil for the library's defaults.
    private(set) var connectTimeout: Duration?
    private(set) var keepAliveInterval: Duration?
    private(set) var keepAliveTimeout: Duration?
    /// Finds the endpoints through DNS; nil without `--discovery-srv`.
    private(set) var discovery: MemberDiscovery?
    /// A user whose password must still be requested.
    private(set) var userToPrompt: String?

    package static let endpoints = Flag(
        "endpoints", .endpoints, "client addresses of all members, for failover (default: 127.0.0.1:2379)"
    ).known().repeatable
    package static let timeout = Flag(
        "timeout", .duration, "time limit for a request, including retries (default: 5s)"
    ).known(toEtcdctlAs: "command-timeout")
    static let authorities = Flag(
        "cacert", .text("FILE"), "PEM file with the CA certificates that verify the members (default: the system's CAs)"
    ).known()
    static let certificate = Flag("cert", .text("FILE"), "PEM file with the client's certificate").known()
    static let certificateKey = Flag("cert-key", .text("FILE"), "PEM file with the private key for --cert").known(
        toEtcdctlAs: "key")
    static let skipsCertificateVerification = Flag(
        "insecure-skip-tls-verify", "do not verify the server certificate; for tests only"
    ).known()
    package static let isPlain = Flag(
        "insecure-transport",
        "connect without TLS (default: true); =false uses TLS; applies only to endpoints without http:// or https://"
    ).known()
    package static let user = Flag(
        "user", .text("NAME[:PASSWORD]"), "user to log in as, if authentication is enabled"
    ).known()
    package static let password = Flag(
        "password", .text("PASSWORD"),
        "password for --user; HOLDFAST_PASSWORD is safer, because process lists show flags"
    ).known()
    package static let format = Flag<OutputFormat>(
        "write-out", letter: "w", .choice(), "output format (default: simple)"
    )
    .known()
    package static let hex = Flag(
        "hex",
        "read and print keys and values in hexadecimal, such as 6162")
    package static let printsHex: Flag<Bool> = {
        var flag = Flag("print-hex", "print keys and values as \\x61\\x62, like etcdctl's --hex")
        flag.etcdctlName = "hex"
        flag.hasVariable = false
        return flag
    }()
    package static let base64 = Flag("base64", "read and print keys and values in base64")
    static let connectTimeout = Flag(
        "dial-timeout", .timeLimit, "time limit for one attempt to connect to a member (default: 3s)"
    ).known(hasVariable: false)
    package static let keepAliveInterval = Flag(
        "keepalive-time", .timeLimit, "send a keepalive ping after this time without data, at least 10s (default: 10s)"
    ).known(hasVariable: false)
    package static let keepAliveTimeout = Flag(
        "keepalive-timeout", .timeLimit, "close the connection if the ping gets no response in this time (default: 5s)"
    ).known(hasVariable: false)
    package static let isVerbose = Flag("debug", "print the settings that come from flags and variables").known(
        hasVariable: false)

    package static let flags: [any FlagDescription] =
        [
            endpoints, timeout, authorities, certificate, certificateKey, skipsCertificateVerification, isPlain, user,
            password,
            format,
            hex, printsHex, base64, connectTimeout, keepAliveInterval, keepAliveTimeout, isVerbose,
        ] + MemberDiscovery.flags

    package init() {}

    init(_ line: ParsedArguments) throws(UsageError) {
        endpoints = try line.value(of: Self.endpoints) ?? endpoints
        timeout = try line.value(of: Self.timeout) ?? timeout
        format = try line.value(of: Self.format) ?? format
        let (isHex, isBase64) = (try line.has(Self.hex), try line.has(Self.base64))
        if isHex, isBase64 { try line.reject([Self.hex, Self.base64]) }
        notation = isHex ? .hex : isBase64 ? .base64 : .text
        writesEscapes = try line.has(Self.printsHex)
        // As in etcdctl, 0 selects the library's default.
        func time(_ flag: Flag<Duration>) throws(UsageError) -> Duration? {
            try line.value(of: flag).flatMap { $0 > .zero ? $0 : nil }
        }
        connectTimeout = try time(Self.connectTimeout)
        keepAliveInterval = try time(Self.keepAliveInterval).map { max($0, .seconds(10)) }
        keepAliveTimeout = try time(Self.keepAliveTimeout)
        security.trustedCAFile = try line.value(of: Self.authorities)
        security.certificateFile = try line.value(of: Self.certificate)
        security.keyFile = try line.value(of: Self.certificateKey)
        security.skipsCertificateVerification = try line.has(Self.skipsCertificateVerification)
        discovery = try MemberDiscovery(line)
        // As in etcdctl, certificates must then be valid for the domain, whichever host the client connects to.
        if let discovery, !discovery.acceptsInsecure { security.serverName = discovery.domain }
        try setUser(line)
        if try line.value(of: Self.isPlain) == false {
            endpoints = endpoints.map { $0.contains("://") ? $0 : "https://\($0)" }
        }
        do throws(HoldfastError) {
            _ = try HoldfastClient.Configuration(endpoints: endpoints, fencingTokens: [])
        } catch {
            throw line.problem(error.message)
        }
    }

    private mutating func setUser(_ line: ParsedArguments) throws(UsageError) {
        let password = try line.value(of: Self.password)
        guard let text = try line.value(of: Self.user), !text.isEmpty else {
            // A password in a variable is no error without a user; it is just not used.
            if password != nil, line.flags[Self.password.name]?.isVariable == false {
                throw line.problem("--password requires --user")
            }
            return
        }
        if line.flags[Self.user.name]?.isVariable == true {
            user = .init(variable: text, password: password)
        } else if let password, line.flags[Self.password.name]?.isVariable == false {
            // As in etcdctl, the name may contain a colon if both are flags.
            user = .init(text, password: password)
        } else {
            user = .init(text, orPassword: password)
        }
        if user == nil { userToPrompt = text }
    }

    /// The environment variables with which a child process uses the same cluster, as the same user.
    func variables(beside environment: [String: String]) -> [String: String] {
        // The child may change its directory.
        func absolute(_ path: String) -> String {
            path.hasPrefix("/") ? path : (try? Directory.open(".").absolutePath).map { "\($0)/\(path)" } ?? path
        }
        var values: [(flag: any FlagDescription, value: String?)] = [
            (Self.endpoints, endpoints.joined(separator: ",")),
            (Self.authorities, security.trustedCAFile.map(absolute)),
            (Self.certificate, security.certificateFile.map(absolute)),
            (Self.certificateKey, security.keyFile.map(absolute)),
        ]
        if security.skipsCertificateVerification { values.append((Self.skipsCertificateVerification, "true")) }
        // Otherwise the endpoints contain everything that the child needs.
        var variables = discovery.flatMap { $0.acceptsInsecure ? nil : $0.variables } ?? [:]
        // A flag may have replaced this variable, and the child must use the same members.
        if discovery == nil, let name = MemberDiscovery.domain.etcdctlVariable, environment[name] != nil {
            variables[name] = ""
        }
        for (flag, value) in values {
            guard let value else { continue }
            if let name = flag.variable { variables[name] = value }
            // Sets etcdctl's variable only if it exists already, because etcdctl rejects a flag whose variable is set as well.
            if let name = flag.etcdctlVariable, environment[name] != nil { variables[name] = value }
        }
        return variables.merging(userVariables(beside: environment)) { $1 }
    }

    /// Without them the child would act as the user of another variable, or of the certificate.
    private func userVariables(beside environment: [String: String]) -> [String: String] {
        func isSet(_ variable: String?) -> Bool { variable.flatMap { environment[$0] } != nil }
        let known = [Self.password.variable, Self.password.etcdctlVariable].compactMap {
            $0.flatMap { environment[$0] }
        }
        // A password that is in no variable yet is passed as NAME:PASSWORD. In a variable of its own it would also apply to a `--user` of the child.
        let (isKnown, hasColon) = (known.first { !$0.isEmpty } == user?.password, user?.name.contains(":") == true)
        let name = user.map { isKnown && !hasColon ? $0.name : "\($0.name):\($0.password)" } ?? ""
        let password = isKnown || hasColon ? user?.password : nil
        var values: [(variable: String?, value: String?)] = [(Self.password.variable, password)]
        if user != nil || isSet(Self.user.variable) { values.append((Self.user.variable, name)) }
        // etcdctl rejects a flag whose variable is set, so these are set only if it would act as another user.
        if isSet(Self.user.etcdctlVariable) || (user != nil && isSet(Self.certificate.etcdctlVariable)) {
            let cleared: String? = isSet(Self.password.etcdctlVariable) ? "" : nil
            values += [(Self.user.etcdctlVariable, name), (Self.password.etcdctlVariable, password ?? cleared)]
        }
        var variables: [String: String] = [:]
        for case (let variable?, let value?) in values { variables[variable] = value }
        return variables
    }

    package var configuration: HoldfastClient.Configuration {
        get throws(HoldfastError) {
            // The task of a command has the tokens, because some commands omit them for a second cluster.
            var configuration = try HoldfastClient.Configuration(endpoints: endpoints, fencingTokens: [])
            configuration.requestTimeout = timeout
            configuration.waitsForMembers = false
            configuration.clusterRole = clusterRole
            configuration.user = user
            configuration.tls = security
            if endpoints.count == 1, let name = certificateNames[endpoints[0]] { configuration.tls.serverName = name }
            configuration.connectTimeout = connectTimeout ?? configuration.connectTimeout
            configuration.keepAliveInterval = keepAliveInterval ?? configuration.keepAliveInterval
            configuration.keepAliveTimeout = keepAliveTimeout ?? configuration.keepAliveTimeout
            return configuration
        }
    }
}
