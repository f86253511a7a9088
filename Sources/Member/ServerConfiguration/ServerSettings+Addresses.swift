/// The member's addresses, and the members of its cluster.
extension ServerSettings {
    mutating func readAddresses(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        (listenClientURLs, listenClientFiles) =
            try values.clientPlaces(.listenClientURLs, hosts: .numeric) ?? (listenClientURLs, [])
        listenPeerURLs = try values.endpoints(.listenPeerURLs, hosts: .numeric) ?? listenPeerURLs
        for peer in listenPeerURLs where listenClientURLs.contains(where: { $0.collides(with: peer) }) {
            throw SettingsError(
                values.subject(.listenPeerURLs),
                "\(peer) is also in --listen-client-urls; clients and peers need ports of their own")
        }
        advertiseClientFiles = listenClientFiles
        if let given = try values.clientPlaces(.advertiseClientURLs, hosts: .anyName) {
            (advertiseClientURLs, advertiseClientFiles) = given
            if let useless = advertiseClientURLs.first(where: \.isUnreachable) {
                notes.append(
                    SettingsNote(
                        .warning,
                        "\(values.subject(.advertiseClientURLs)): \(useless) is not an address that clients can use; "
                            + "clients that request the member list need another address"))
            }
        } else if !listenClientURLs.contains(where: \.isUnspecified) {
            advertiseClientURLs = listenClientURLs
            if listenClientURLs.contains(where: \.isUnreachable) {
                notes.append(
                    SettingsNote(
                        .warning,
                        "\(values.subject(.listenClientURLs)): the system chooses the port, which the log names; clients that "
                            + "request the member list do not receive it; use a fixed port"))
            }
        } else if values.file != nil {
            // In etcd, configuration files have other defaults than the command line.
            notes.append(
                SettingsNote(
                    .warning,
                    "\(values.subject(.advertiseClientURLs)) is not given: clients on other machines that ask for the "
                        + "member list are told \(Self.list(advertiseClientURLs))"))
        } else {
            throw SettingsError(
                values.subject(.advertiseClientURLs),
                "is needed, because \(values.subject(.listenClientURLs)) listens on every address of the machine")
        }
    }

    /// Leaves out the URLs to listen on that another of their list serves already, and rejects any other two that need the same port.
    mutating func settlePorts(_ values: FlagValues) throws(SettingsError) {
        func needed(_ urls: [Endpoint]) -> [Endpoint] {
            urls.reduce(into: []) { kept, url in
                guard !kept.contains(where: { $0.serves(url) }) else { return }
                kept = kept.filter { !url.serves($0) } + [url]
            }
        }
        (listenClientURLs, listenPeerURLs) = (needed(listenClientURLs), needed(listenPeerURLs))
        listenMetricsURLs = needed(listenMetricsURLs)
        // The ports for clients serve HTTP anyway.
        listenHTTPURLs = needed(listenHTTPURLs).filter { url in !listenClientURLs.contains { $0.serves(url) } }
        var taken: [(flag: SupportedFlag, url: Endpoint)] = []
        for (flag, urls) in [
            (SupportedFlag.listenClientURLs, clientPorts.map(\.endpoint)), (.listenPeerURLs, listenPeerURLs),
            (.listenHTTPURLs, listenHTTPURLs), (.listenMetricsURLs, listenMetricsURLs),
        ] {
            for url in urls {
                if let other = taken.first(where: { $0.url.collides(with: url) }) {
                    throw SettingsError(
                        values.subject(flag),
                        "\(url) needs the same port as \(other.url) of --\(other.flag.rawValue); give one of them another port"
                    )
                }
                taken.append((flag, url))
            }
        }
    }

    mutating func readCluster(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        let token = try values.line(.initialClusterToken, bytesMax: SettingsLimits.tokenBytesMax) ?? Self.tokenDefault
        if let text = values.text(.initialClusterState) {
            guard let state = ClusterState(rawValue: text) else {
                throw SettingsError(
                    values.subject(.initialClusterState), "must be new or existing, not \(SettingsText.quoted(text))")
            }
            clusterState = state
        }
        forcesNewCluster = values.text(.forceNewCluster).flatMap { SettingsText.readBool($0) } ?? forcesNewCluster
        ignoresAlarm = values.isRequested(.ignoresAlarm)
        let given = try values.endpoints(.initialAdvertisePeerURLs, hosts: .anyName)
        statedPeerURLs = given
        if let domain = values.text(.discoveryDomain), !domain.isEmpty {
            guard values.text(.initialCluster)?.isEmpty != false else {
                throw SettingsError(values.subject(.discoveryDomain), "cannot be combined with --initial-cluster")
            }
            discovery = ServiceDiscovery(
                domain: try values.line(.discoveryDomain, bytesMax: SettingsLimits.domainBytesMax) ?? domain,
                service: values.text(.discoveryService) ?? "")
        }
        // Only this member, unless a list is given.
        initialCluster = InitialCluster(token: token, members: [.init(name: name, peerURLs: given ?? listenPeerURLs)])
        if let text = values.text(.initialCluster), discovery == nil {
            do throws(SettingsError) {
                let subject = values.subject(.initialCluster)
                try take(try InitialCluster.read(text, token: token, subject: subject, for: name), given, subject)
            } catch {
                firstStartError = error
            }
        }
        // Alone, each member would start a cluster of its own.
        if let service = [SupportedFlag.discoveryURL, .discoveryEndpoints].first(where: values.isSet) {
            firstStartError = SettingsError(values.subject(service), "not supported: \(FlagTable.noDiscovery)")
            notes.append(SettingsNote(.warning, "\(values.subject(service)) has no effect: \(FlagTable.noDiscovery)"))
        }
        guard initialCluster.members.count == 1, let useless = advertisePeerURLs.first(where: \.isUnreachable) else {
            return
        }
        notes.append(
            SettingsNote(
                .warning,
                "\(values.subject(.initialAdvertisePeerURLs)): \(useless) is not an address that other members can use; "
                    + "change this member's address with \"holdfast member update\" before you add members"))
    }

    /// Uses the list of `--initial-cluster` if it has the same URLs for this member as the other flags.
    private mutating func take(
        _ list: InitialCluster, _ given: [Endpoint]?, _ subject: String
    ) throws(SettingsError) {
        guard let listed = list.member(named: name) else {
            throw SettingsError(subject, "must contain this member, \(SettingsText.quoted(name)), as name=url")
        }
        let advertised = InitialCluster.Member(name: name, peerURLs: given ?? listenPeerURLs).peerURLs
        let hasNames = (listed.peerURLs + advertised).contains { if case .name = $0.host { true } else { false } }
        // A member that listens on every address has not chosen a URL. Names are resolved later.
        let isUndecided = given == nil && listenPeerURLs.contains(where: \.isUnreachable) || hasNames
        guard listed.peerURLs == advertised || isUndecided else {
            throw Self.difference(listed.peerURLs, advertised, of: name, subject)
        }
        statedPeerURLs = given ?? listed.peerURLs
        initialCluster = list
    }

    public static func difference(
        _ listed: [Endpoint], _ advertised: [Endpoint], of name: String, _ subject: String
    ) -> SettingsError {
        SettingsError(
            subject,
            "gives \(SettingsText.quoted(name)) \(list(listed)), but --initial-advertise-peer-urls is \(list(advertised)); "
                + "both must be the same")
    }

    private static func list(_ endpoints: [Endpoint]) -> String {
        endpoints.isEmpty ? "nothing" : endpoints.map(\.description).joined(separator: ",")
    }
}
