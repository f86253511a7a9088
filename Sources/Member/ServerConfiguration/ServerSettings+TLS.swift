internal import TLS

extension ServerSettings {
    /// Reads the TLS settings for clients and peers. An `https` URL requires them, and they require one.
    mutating func readTLS(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        let clients = try TLSFlags.clients.read(
            values, for: listenClientURLs + listenHTTPURLs + listenMetricsURLs, advertised: advertiseClientURLs,
            in: dataDirectory,
            &notes)
        let peers = try TLSFlags.peers.read(
            values, for: listenPeerURLs, advertised: advertisePeerURLs, in: dataDirectory, &notes)
        clientTLS = try clients.map { (options) throws(SettingsError) in try Self.finish(options, values) }
        peerTLS = try peers.map { (options) throws(SettingsError) in try Self.finish(options, values) }
        for suite in (clientTLS ?? peerTLS)?.cipherSuites.filter(TLSOptions.isRetired) ?? [] {
            notes.append(
                SettingsNote(
                    .warning,
                    "\(values.subject(.cipherSuites)): \(SettingsText.plain(suite)) has no effect: it is too weak to be offered"
                ))
        }
        authenticatesByCertificate = clientTLS?.requiresPeerCertificate ?? false
        if let peerTLS, peerTLS.trustedCAFile == nil {
            notes.append(
                SettingsNote(
                    .warning,
                    "--\(SupportedFlag.peerTrustedAuthorities.rawValue) is not given: "
                        + (peerTLS.requiresPeerCertificate
                            ? "everybody with a certificate that this system trusts can connect as a member"
                            : "everybody who reaches the peer port can connect as a member")))
        }
        for (listen, endpoints, options, certificate) in [
            (SupportedFlag.listenClientURLs, listenClientURLs, clientTLS, SupportedFlag.certificateFile),
            (.listenHTTPURLs, listenHTTPURLs, clientTLS, .certificateFile),
            (.listenMetricsURLs, listenMetricsURLs, clientTLS, .certificateFile),
            (.listenPeerURLs, listenPeerURLs, peerTLS, .peerCertificateFile),
        ] {
            if options == nil, let secure = endpoints.first(where: \.isSecure) {
                throw SettingsError(
                    values.subject(listen),
                    "\(secure) requires TLS: set --\(certificate.rawValue) and --\(certificate == .certificateFile ? "" : "peer-")key-file, or use http"
                )
            }
            if options != nil, listen != .listenMetricsURLs, let plain = endpoints.first(where: { !$0.isSecure }) {
                notes.append(
                    SettingsNote(
                        .warning,
                        "--\(listen.rawValue): \(plain) is http, so the certificates are not used there"))
            }
        }
        try TLSFlags.clients.checkEnforced(
            values, on: listenClientURLs.map { (.listenClientURLs, $0) } + listenHTTPURLs.map { (.listenHTTPURLs, $0) },
            hasSecureFile: listenClientFiles.contains(where: \.isSecure),
            hasSecureMetrics: listenMetricsURLs.contains(where: \.isSecure))
        try TLSFlags.peers.checkEnforced(values, on: listenPeerURLs.map { (.listenPeerURLs, $0) })
    }

    /// The ports for clients. A port that is listed with http and https, as etcd allows, is returned once and accepts both.
    public var clientPorts: [(endpoint: Endpoint, allowsPlain: Bool)] {
        listenClientURLs.compactMap { endpoint in
            let hasTwin = listenClientURLs.contains { $0.place == endpoint.place && $0.isSecure != endpoint.isSecure }
            if hasTwin, !endpoint.isSecure { return nil }
            return (endpoint, hasTwin)
        }
    }

    /// Adds the options that are the same for clients and peers.
    private static func finish(_ given: TLSOptions, _ values: FlagValues) throws(SettingsError) -> TLSOptions {
        var options = given
        options.cipherSuites = (values.text(.cipherSuites) ?? "").split(separator: ",").map(SettingsText.trimmed)
        let lowest = try version(.lowestTLS, values) ?? .tls12
        let highest = try version(.highestTLS, values) ?? .tls13
        guard lowest <= highest else {
            throw SettingsError(values.subject(.highestTLS), "is below --\(SupportedFlag.lowestTLS.rawValue)")
        }
        options.versions = lowest...highest
        return options
    }

    private static func version(
        _ flag: SupportedFlag, _ values: FlagValues
    ) throws(SettingsError) -> TLSOptions.Version? {
        switch values.text(flag) {
        case nil, "": nil
        case "TLS1.2": .tls12
        case "TLS1.3": .tls13
        case let text?:
            throw SettingsError(values.subject(flag), "must be TLS1.2 or TLS1.3, not \(SettingsText.quoted(text))")
        }
    }
}
