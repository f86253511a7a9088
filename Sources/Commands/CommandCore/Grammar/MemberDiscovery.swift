internal import Holdfast
internal import LinuxSystem

/// `--discovery-srv`: finds the members through DNS SRV records.
package struct MemberDiscovery: Hashable, Sendable {
    package static let domain = Flag(
        "discovery-srv", letter: "d", .text("DOMAIN"), "find the members through the DNS SRV records of this domain"
    ).known(hasVariable: false)
    package static let service = Flag(
        "discovery-srv-name", .text("NAME"),
        "with --discovery-srv: suffix of the SRV service name, as in _etcd-client-NAME"
    ).known(hasVariable: false)
    static let acceptsInsecure = Flag(
        "insecure-discovery",
        "also use members without TLS (default: true, unless --user or a flag for TLS is given); with =false, certificates must be for the domain"
    ).known(hasVariable: false)
    /// The server uses the variable `HOLDFAST_DISCOVERY_SRV`, so for these flags only etcdctl's variables exist.
    static let flags: [any FlagDescription] = [domain, service, acceptsInsecure]

    var domain: String
    var service: String
    /// Whether DNS may name any host. Otherwise the members' certificates must be valid for the domain.
    var acceptsInsecure: Bool
    /// Whether to leave out endpoints without TLS.
    var requiresTLS: Bool

    /// Nil if no domain is given.
    init?(_ line: ParsedArguments) throws(UsageError) {
        guard let domain = try line.value(of: Self.domain), !domain.isEmpty else {
            guard line.flags[Self.service.name]?.isVariable != false else {
                throw line.problem("--discovery-srv-name requires --discovery-srv")
            }
            return nil
        }
        if let endpoints = line.flags[ClientOptions.endpoints.name], !endpoints.isVariable {
            // A flag replaces a variable.
            if line.flags[Self.domain.name]?.isVariable == true { return nil }
            throw line.problem("\(endpoints.origin) cannot be used with --discovery-srv: give one of them")
        }
        self.domain = domain
        service = try line.value(of: Self.service) ?? ""
        if let given = try line.value(of: Self.acceptsInsecure) {
            (acceptsInsecure, requiresTLS) = (given, !given)
            return
        }
        // DNS is not authenticated, so it must not decide who gets a password, or whether a certificate is verified.
        func has(_ flag: Flag<String>) throws(UsageError) -> Bool { try line.value(of: flag)?.isEmpty == false }
        let (hasCA, skipsVerification) = (
            try has(ClientOptions.authorities), try line.has(ClientOptions.skipsCertificateVerification)
        )
        let hasLogin = try [has(ClientOptions.user), has(ClientOptions.certificate)].contains(true)
        let asksForTLS = try line.value(of: ClientOptions.isPlain) == false
        requiresTLS = hasCA || skipsVerification || hasLogin || asksForTLS
        // Without --cacert an attacker's host may have a valid certificate from the system's CAs, so it must be for the domain.
        acceptsInsecure = !requiresTLS || hasCA
    }

    /// The environment variables with which a child process finds the same members and verifies their certificates in the same way.
    var variables: [String: String] {
        var variables: [String: String] = [:]
        let values: [(flag: any FlagDescription, value: String)] = [
            (Self.domain, domain), (Self.service, service), (Self.acceptsInsecure, "\(acceptsInsecure)"),
        ]
        for (flag, value) in values where !value.isEmpty { flag.etcdctlVariable.map { variables[$0] = value } }
        return variables
    }

    /// The endpoints found in DNS, and those ignored because they are not allowed.
    func endpoints(within timeout: Duration) async throws(CommandError) -> (used: [String], ignored: [String]) {
        let urls: [String]
        switch await lookUp(within: timeout) {
        case .success(let found): urls = found
        case .failure(let failure): throw CommandError("--discovery-srv: \(failure)")
        }
        return try select(from: urls)
    }

    func select(from urls: [String]) throws(CommandError) -> (used: [String], ignored: [String]) {
        let used = requiresTLS ? urls.filter { $0.hasPrefix("https://") } : urls
        guard !used.isEmpty else {
            throw CommandError(
                "--discovery-srv: \(domain) has only members without TLS, which would get passwords and data unencrypted. Add SRV records for _etcd-client-ssl, or allow that with --insecure-discovery"
            )
        }
        return (used, urls.filter { !used.contains($0) })
    }

    private func lookUp(within timeout: Duration) async -> Result<[String], ResolveError> {
        let (responses, response) = AsyncStream.makeStream(of: Result<[String], ResolveError>.self)
        do throws(SystemError) {
            // Uses a separate thread, because the resolver blocks, possibly for longer than the time limit.
            try DetachedThread.start(name: "holdfast-dns") { [self] in
                response.yield(ServiceRecord.clientURLs(in: domain, service: service))
            }
        } catch {
            return .failure(ResolveError(domain, "\(error)"))
        }
        return await withTaskGroup(of: Result<[String], ResolveError>?.self) { race in
            race.addTask {
                for await first in responses { return first }
                return nil
            }
            race.addTask {
                try? await HoldfastClock().sleep(for: timeout)
                return nil
            }
            defer { race.cancelAll() }
            return await race.next().flatMap(\.self)
                ?? .failure(ResolveError(domain, "no response from the DNS server in time"))
        }
    }
}
