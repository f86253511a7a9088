internal import LinuxSystem
internal import ServerConfiguration
public import TLS

/// The member that sends a backup, and how to connect to it.
public struct BackupSource: Hashable, Sendable {
    /// `host:port`.
    public var endpoint: String
    /// Nil for a connection without TLS.
    public var security: TLSOptions?
    /// Name and password, if authentication is enabled.
    public var user: String?
    public var password = ""
    /// Time limit.
    public var seconds: Int

    /// The domain in which the members were found, if their certificates must be for it.
    var domain: String?

    /// The host alone, without the brackets of a numeric address.
    public var host: String {
        String(endpoint[..<(endpoint.lastIndex(of: ":") ?? endpoint.endIndex)].filter { !"[]".contains($0) })
    }

    var certificateName: String { domain ?? host }

    var hasPort: Bool { endpoint.lastIndex(of: ":").flatMap { UInt16(endpoint[endpoint.index(after: $0)...]) } != nil }
}

extension BackupSource {
    static let flags = [
        "endpoint", "endpoints", "timeout", "command-timeout", "cacert", "cert", "cert-key", "key", "user", "password",
        "dial-timeout", "keepalive-time", "keepalive-timeout", "write-out", "discovery-srv", "discovery-srv-name",
    ]
    static let bareFlags = ["insecure-skip-tls-verify", "insecure-transport", "insecure-discovery", "debug", "hex"]
    static let shortFlags = ["w": "write-out", "d": "discovery-srv"]

    /// The members to try, in this order. Flags and variables are the same as for all client commands, including etcdctl's names for them.
    ///
    /// - Parameter lookUp: returns the SRV records of a name.
    static func all(
        _ given: GivenArguments, _ environment: [String: String],
        lookUp: (String) -> Result<[ServiceRecord], ResolveError> = ServiceRecord.lookUp
    ) throws(SnapshotError) -> [BackupSource] {
        func value(_ names: String..., variables: String...) -> String? {
            names.lazy.compactMap { given[$0] }.first
                ?? variables.lazy.compactMap { environment[$0].flatMap { $0.isEmpty ? nil : $0 } }.first
        }
        var options = TLSOptions(.client)
        options.trustedCAFile = value("cacert", variables: "HOLDFAST_CACERT", "ETCDCTL_CACERT")
        options.certificateFile = value("cert", variables: "HOLDFAST_CERT", "ETCDCTL_CERT")
        options.keyFile = value("cert-key", "key", variables: "HOLDFAST_CERT_KEY", "ETCDCTL_KEY")
        let skipsVerification = value(
            "insecure-skip-tls-verify", variables: "HOLDFAST_INSECURE_SKIP_TLS_VERIFY",
            "ETCDCTL_INSECURE_SKIP_TLS_VERIFY")
        options.skipsCertificateVerification = try readBool(skipsVerification, of: "insecure-skip-tls-verify") ?? false
        let (time, theirs) = (try given.seconds("timeout"), try given.seconds("command-timeout"))
        let seconds = time ?? theirs ?? 3_600
        let text = value("endpoint", "endpoints", variables: "HOLDFAST_ENDPOINTS", "ETCDCTL_ENDPOINTS")
        let user = try user(
            value("user", variables: "HOLDFAST_USER", "ETCDCTL_USER"),
            value("password", variables: "HOLDFAST_PASSWORD", "ETCDCTL_PASSWORD"))
        var endpoints = (text ?? "127.0.0.1:2379").split(separator: ",").map { $0.filter { $0 != " " } }
        let domain = value("discovery-srv", variables: "ETCDCTL_DISCOVERY_SRV")
        let discovery = value("insecure-discovery", variables: "ETCDCTL_INSECURE_DISCOVERY")
        let acceptsInsecure = try readBool(discovery, of: "insecure-discovery") ?? true
        if let domain {
            let service = value("discovery-srv-name", variables: "ETCDCTL_DISCOVERY_SRV_NAME") ?? ""
            switch ServiceRecord.clientURLs(
                in: domain, service: service, acceptsInsecure: acceptsInsecure, lookUp: lookUp)
            {
            case .success(let urls): endpoints = urls
            case .failure(let failure): throw SnapshotError("--discovery-srv: \(failure)")
            }
        }
        // If one endpoint has https, it also applies to those without a scheme.
        let transport = value("insecure-transport", variables: "ETCDCTL_INSECURE_TRANSPORT")
        let isPlain = try readBool(transport, of: "insecure-transport") ?? true
        let isSecure =
            !isPlain || options != TLSOptions(.client) || endpoints.contains { $0.hasPrefix("https://") }
        return endpoints.map { text in
            let scheme = ["http://", "https://"].first(where: text.hasPrefix)
            var endpoint = String(text.dropFirst(scheme?.count ?? 0))
            if endpoint.hasSuffix("/") { endpoint.removeLast() }
            return BackupSource(
                endpoint: endpoint, security: scheme.map { $0 == "https://" } ?? isSecure ? options : nil,
                user: user?.name, password: user?.password ?? "", seconds: seconds,
                domain: acceptsInsecure ? nil : domain)
        }
    }

    static func readBool(_ text: String?, of flag: String) throws(SnapshotError) -> Bool? {
        guard let text else { return nil }
        guard let value = SettingsText.readBool(text) else {
            throw SnapshotCommand.usage("--\(flag) \(SettingsText.quoted(text)): use true or false")
        }
        return value
    }

    private static func user(
        _ text: String?, _ password: String?
    ) throws(SnapshotError) -> (name: String, password: String)? {
        guard let text else { return nil }
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard let secret = parts.count == 2 ? parts[1] : password else {
            throw SnapshotCommand.usage("--user \(text) requires --password, or the form NAME:PASSWORD")
        }
        return (parts[0], secret)
    }
}
