internal import Arguments
internal import LinuxSystem
internal import Reactor

/// Settings of `gateway start`, with etcd's flags.
struct ForwardingSettings: Equatable {
    var listenAddress = "127.0.0.1:23790"
    /// The members' addresses, as `host:port`.
    var endpoints = ["127.0.0.1:2379"]
    var discoveryDomain = ""
    var discoveryService = ""
    /// Whether to use SRV records for connections without TLS too.
    var takesInsecureRecords = false
    /// For how long an endpoint that cannot be reached is tried only after the others.
    var retryDelay = Duration.seconds(60)

    static let endpointsMax = 64

    private enum Flags {
        static let listenAddress = Flag("listen-addr", .text("HOST:PORT"))
        static let endpoints = Flag(
            "endpoints",
            FlagValueType(placeholder: "HOST:PORT,…", allowed: "1 to \(endpointsMax) endpoints of the form host:port") {
                readEndpoints($0)
            })
        static let domain = Flag("discovery-srv", .text("DOMAIN"))
        static let service = Flag("discovery-srv-name", .text("NAME"))
        static let acceptsInsecure = Flag("insecure-discovery")
        static let retryDelay = Flag("retry-delay", .timeLimit.limited(to: .zero ... .seconds(86_400)))
        /// etcd verifies the members that it finds in DNS with it. Here clients verify the members through the gateway, which decrypts nothing.
        static let authorities = Flag("trusted-ca-file", .text("FILE"))
    }

    static let flags: [any FlagDescription] = [
        Flags.listenAddress, Flags.endpoints, Flags.domain, Flags.service, Flags.acceptsInsecure, Flags.retryDelay,
        Flags.authorities,
    ]

    private static let syntax = FlagSyntax(
        repetition: .lastValueCounts, switchesTakeValues: true, acceptsEmptyValues: true)

    /// Parses the arguments after `gateway`; nil if they request help. As in etcd, `start` may stand before or after the flags.
    static func read(_ arguments: [String]) throws(UsageError) -> ForwardingSettings? {
        var given = GivenArguments()
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            if ["--help", "-h", "help"].contains(argument) { return nil }
            if FlagSyntax.isFlag(argument) {
                try given.takeFlag(argument, from: &rest, among: flags, syntax: syntax)
            } else {
                guard argument == "start", given.words.isEmpty else {
                    throw given.problem("unexpected argument \(UsageError.quoted(argument)): the only command is start")
                }
                given.words.append(argument)
            }
        }
        var settings = ForwardingSettings()
        settings.listenAddress = try given.value(of: Flags.listenAddress) ?? settings.listenAddress
        settings.endpoints = try given.value(of: Flags.endpoints) ?? settings.endpoints
        settings.discoveryDomain = try given.value(of: Flags.domain) ?? ""
        settings.discoveryService = try given.value(of: Flags.service) ?? ""
        settings.takesInsecureRecords = try given.has(Flags.acceptsInsecure)
        settings.retryDelay = try given.value(of: Flags.retryDelay) ?? settings.retryDelay
        if !settings.discoveryDomain.isEmpty, !settings.takesInsecureRecords,
            try given.value(of: Flags.authorities)?.isEmpty == false
        {
            throw given.problem(
                "--trusted-ca-file would have no effect: the gateway does not verify the members that it finds in DNS. Give the file to the clients, which verify them through the gateway, and remove the flag"
            )
        }
        return given.words.isEmpty ? nil : settings
    }

    /// The host and port of a URL.
    static func place(of url: String) -> String {
        url.firstRange(of: "://").map { String(url[$0.upperBound...]) } ?? url
    }

    private static func readEndpoints(_ text: String) -> [String]? {
        var endpoints: [String] = []
        for item in text.split(separator: ",") {
            let place = place(of: String(item.filter { !$0.isWhitespace }))
            guard Destination(place) != nil else { return nil }
            if !endpoints.contains(place) { endpoints.append(place) }
        }
        return (1...endpointsMax).contains(endpoints.count) ? endpoints : nil
    }

    static let usage = """
        Usage: etcd gateway start [flags], or holdfast gateway start [flags]

        Forwards TCP connections to the members of a cluster, so that clients need one address.
        TLS passes through.

          --listen-addr HOST:PORT    where to accept clients (default: 127.0.0.1:23790)
          --endpoints HOST:PORT,…    client addresses of the members (default: 127.0.0.1:2379)
          --discovery-srv DOMAIN     find the members by the SRV records _etcd-client-ssl._tcp.DOMAIN
          --discovery-srv-name NAME  with --discovery-srv: use the records _etcd-client-ssl-NAME
          --insecure-discovery       also use the records _etcd-client._tcp.DOMAIN, of members without TLS
          --retry-delay TIME         how long a member that cannot be reached is avoided (default: 1m)

        """
}
