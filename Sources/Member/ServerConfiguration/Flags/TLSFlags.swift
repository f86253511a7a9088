internal import TLS

/// The TLS flags for one kind of connections. Those for clients and those for peers have the same meaning.
struct TLSFlags {
    var listen: SupportedFlag
    var certificate: SupportedFlag
    var key: SupportedFlag
    var authorities: SupportedFlag
    var requirement: SupportedFlag
    var selfSigned: SupportedFlag
    var revocations: SupportedFlag
    var allowedHosts: SupportedFlag
    var allowedNames: SupportedFlag?
    var dialling: (certificate: SupportedFlag, key: SupportedFlag)?
    /// The folder in the data directory for a certificate that the member creates itself, as in etcd.
    var folder: String

    static let clients = TLSFlags(
        listen: .listenClientURLs, certificate: .certificateFile, key: .keyFile, authorities: .trustedAuthorities,
        requirement: .clientCertificates,
        selfSigned: .autoTLS, revocations: .clientRevocations, allowedHosts: .clientAllowedHosts,
        folder: "fixtures/client")
    static let peers = TLSFlags(
        listen: .listenPeerURLs, certificate: .peerCertificateFile, key: .peerKeyFile,
        authorities: .peerTrustedAuthorities,
        requirement: .peerCertificates, selfSigned: .peerAutoTLS, revocations: .peerRevocations,
        allowedHosts: .peerAllowedHosts, allowedNames: .peerAllowedNames,
        dialling: (.peerClientCertificateFile, .peerClientKeyFile), folder: "fixtures/peer")

    /// The options from the flags; nil without a certificate.
    func read(
        _ values: FlagValues, for listening: [Endpoint], advertised: [Endpoint], in dataDirectory: String,
        _ notes: inout [SettingsNote]
    ) throws(SettingsError) -> TLSOptions? {
        var options = TLSOptions(.server)
        (options.certificateFile, options.keyFile) = (try path(certificate, values), try path(key, values))
        options.trustedCAFile = try path(authorities, values)
        options.requiresPeerCertificate = isTrue(requirement, values)
        options.revocationsFile = try path(revocations, values)
        options.allowedNames = try readAllowedNames(values)
        try readDialling(values, &options)
        try readSelfSigned(values, for: listening, advertised: advertised, in: dataDirectory, &options, &notes)
        let asks = options.trustedCAFile != nil || options.requiresPeerCertificate
        if !asks, let without = [revocations, allowedHosts, allowedNames].compactMap(\.self).first(where: values.isSet)
        {
            throw SettingsError(
                values.subject(without),
                "requires --\(authorities.rawValue), without which no certificate is requested")
        }
        guard options.selfSigned == nil, options.certificateFile == nil || options.keyFile == nil else {
            return options
        }
        for flag in [certificate, key, authorities, requirement] where values.text(flag)?.isEmpty == false {
            if flag == requirement, !options.requiresPeerCertificate { continue }
            let missing = [certificate, key].filter { values.text($0)?.isEmpty != false }.map { "--\($0.rawValue)" }
            throw SettingsError(values.subject(flag), "requires \(missing.joined(separator: " and "))")
        }
        return nil
    }

    /// Throws if the flags ask for encryption or for certificates, and connections would get in without.
    ///
    /// A URL without TLS beside one with TLS is what the user asked for. But if certificates are required, only this machine may reach it.
    ///
    /// - Parameters:
    ///   - ports: the URLs that serve these connections, each with its flag.
    ///   - hasSecureFile: whether a Unix socket with TLS serves them too.
    ///   - hasSecureMetrics: whether the certificate is used for metrics.
    func checkEnforced(
        _ values: FlagValues, on ports: [(flag: SupportedFlag, url: Endpoint)], hasSecureFile: Bool = false,
        hasSecureMetrics: Bool = false
    ) throws(SettingsError) {
        let encrypting = hasSecureMetrics ? [] : [certificate, selfSigned]
        if !hasSecureFile, !ports.contains(where: \.url.isSecure),
            let unused = ([requirement, authorities] + encrypting).first(where: values.isRequested)
        {
            throw SettingsError(
                values.subject(unused),
                "would have no effect: no URL of --\(listen.rawValue) is https; change them to https, or remove the settings of TLS"
            )
        }
        // For peers the CA alone is checked at the start, against the URLs that the cluster has recorded.
        let requiring =
            dialling == nil
            ? [requirement, authorities] : [requirement, revocations, allowedHosts] + (allowedNames.map { [$0] } ?? [])
        guard let required = requiring.first(where: values.isRequested),
            let open = ports.first(where: { !$0.url.isSecure && !$0.url.isLoopback })
        else { return }
        throw SettingsError(
            values.subject(required),
            "would have no effect on \(open.url), which other machines can reach without a certificate; "
                + "in --\(open.flag.rawValue), change that URL to https or to a loopback address")
    }

    private func readAllowedNames(_ values: FlagValues) throws(SettingsError) -> TLSOptions.AllowedNames {
        let hosts = try list(allowedHosts, values)
        let names = if let allowedNames { try list(allowedNames, values) } else { [String]() }
        guard hosts.isEmpty || names.isEmpty else {
            throw SettingsError(values.subject(allowedHosts), "cannot be given together with --peer-cert-allowed-cn")
        }
        return hosts.isEmpty ? names.isEmpty ? .any : .commonNames(names) : .hosts(hosts)
    }

    private func readDialling(_ values: FlagValues, _ options: inout TLSOptions) throws(SettingsError) {
        guard let dialling else { return }
        options.diallingCertificateFile = try path(dialling.certificate, values)
        options.diallingKeyFile = try path(dialling.key, values)
        guard (options.diallingCertificateFile == nil) != (options.diallingKeyFile == nil) else { return }
        let (given, missing) =
            options.diallingKeyFile == nil
            ? (dialling.certificate, dialling.key) : (dialling.key, dialling.certificate)
        throw SettingsError(values.subject(given), "requires --\(missing.rawValue)")
    }

    private func readSelfSigned(
        _ values: FlagValues, for listening: [Endpoint], advertised: [Endpoint], in dataDirectory: String,
        _ options: inout TLSOptions, _ notes: inout [SettingsNote]
    ) throws(SettingsError) {
        guard isTrue(selfSigned, values) else { return }
        let years = values.integer(.selfSignedValidity, near: 1...100, else: 1, &notes)
        guard options.certificateFile == nil, options.keyFile == nil else {
            notes.append(
                SettingsNote(
                    .information, "\(values.subject(selfSigned)) has no effect: --\(certificate.rawValue) is given"))
            return
        }
        guard listening.contains(where: \.isSecure) else { return }
        if dialling != nil, options.trustedCAFile != nil || options.requiresPeerCertificate,
            options.diallingCertificateFile == nil
        {
            throw SettingsError(
                values.subject(selfSigned),
                "members would reject each other, because no CA has signed these certificates. "
                    + "Set --\(certificate.rawValue), or remove --\(authorities.rawValue) and --\(requirement.rawValue)"
            )
        }
        var hosts: [String] = []
        for endpoint in listening + advertised where endpoint.isSecure && !hosts.contains(endpoint.address) {
            hosts.append(endpoint.address)
        }
        options.selfSigned = SelfSignedCertificate(folder: "\(dataDirectory)/\(folder)", hosts: hosts, years: years)
    }

    private func path(_ flag: SupportedFlag, _ values: FlagValues) throws(SettingsError) -> String? {
        values.text(flag)?.isEmpty == false ? try values.line(flag, bytesMax: SettingsLimits.pathBytesMax) : nil
    }

    private func isTrue(_ flag: SupportedFlag, _ values: FlagValues) -> Bool {
        values.text(flag).flatMap { SettingsText.readBool($0) } ?? false
    }

    /// A comma-separated list of names.
    private func list(_ flag: SupportedFlag, _ values: FlagValues) throws(SettingsError) -> [String] {
        guard values.text(flag)?.isEmpty == false, let line = try values.line(flag, bytesMax: 64 << 10) else {
            return []
        }
        return line.split(separator: ",").map(String.init)
    }
}
