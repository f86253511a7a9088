internal import LinuxSystem
internal import Reactor
internal import ServerConfiguration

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
    var retryMilliseconds = 60_000

    enum Parsed: Equatable {
        case run(ForwardingSettings)
        case usage
        case rejected(SettingsError)
    }

    static let endpointsMax = 64

    /// Parses the arguments after `gateway`. As in etcd, `start` may stand before or after the flags.
    static func read(_ arguments: [String]) -> Parsed {
        var settings = ForwardingSettings()
        var isStart = false
        var rest = arguments[...]
        do throws(SettingsError) {
            while let argument = rest.popFirst() {
                if argument == "--help" || argument == "-h" || argument == "help" { return .usage }
                guard argument.hasPrefix("--") else {
                    guard argument == "start", !isStart else {
                        throw SettingsError(SettingsText.quoted(argument), "is not known; the only command is start")
                    }
                    isStart = true
                    continue
                }
                let halves = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                var value = halves.count > 1 ? String(halves[1]) : nil
                if value == nil, halves[0] != "--insecure-discovery" { value = rest.popFirst() }
                try settings.take(String(halves[0]), value)
            }
        } catch {
            return .rejected(error)
        }
        return isStart ? .run(settings) : .usage
    }

    private mutating func take(_ flag: String, _ given: String?) throws(SettingsError) {
        guard let value = given ?? (flag == "--insecure-discovery" ? "true" : nil) else {
            throw SettingsError(SettingsText.plain(flag), "requires a value")
        }
        switch flag {
        case "--listen-addr": listenAddress = value
        case "--endpoints": endpoints = try Self.readEndpoints(value)
        case "--discovery-srv": discoveryDomain = value
        case "--discovery-srv-name": discoveryService = value
        case "--insecure-discovery":
            guard let isOn = SettingsText.readBool(value) else { throw SettingsError(flag, "must be true or false") }
            takesInsecureRecords = isOn
        case "--retry-delay":
            guard let nanoseconds = SettingsText.readDuration(value), (0...86_400_000_000_000).contains(nanoseconds)
            else { throw SettingsError(flag, "must be a duration of at most 24h, such as 30s") }
            retryMilliseconds = Int(nanoseconds / 1_000_000)
        // Clients verify the members through the gateway, which decrypts nothing.
        case "--trusted-ca-file": break
        default: throw SettingsError(SettingsText.plain(flag), "is not known; see etcd gateway --help")
        }
    }

    /// The host and port of a URL.
    static func place(of url: String) -> String {
        url.firstRange(of: "://").map { String(url[$0.upperBound...]) } ?? url
    }

    private static func readEndpoints(_ text: String) throws(SettingsError) -> [String] {
        var endpoints: [String] = []
        for item in text.split(separator: ",") {
            let url = SettingsText.trimmed(item)
            let place = place(of: url)
            guard Destination(place) != nil else {
                throw SettingsError("--endpoints", "\(SettingsText.quoted(url)) is not of the form host:port")
            }
            if !endpoints.contains(place) { endpoints.append(place) }
        }
        guard (1...endpointsMax).contains(endpoints.count) else {
            throw SettingsError("--endpoints", "needs 1 to \(endpointsMax) endpoints")
        }
        return endpoints
    }

    static let usage = """
        Usage: etcd gateway start [flags], or holdfast gateway start [flags]

        Forwards TCP connections to the members of a cluster, so that clients need one address. TLS passes through.

          --listen-addr HOST:PORT    where to accept clients (default: 127.0.0.1:23790)
          --endpoints HOST:PORT,…    client addresses of the members (default: 127.0.0.1:2379)
          --discovery-srv DOMAIN     find the members by the SRV records _etcd-client-ssl._tcp.DOMAIN instead
          --discovery-srv-name NAME  ask for _etcd-client-ssl-NAME instead
          --insecure-discovery       also use the records _etcd-client._tcp.DOMAIN, of members without TLS
          --retry-delay TIME         how long a member that cannot be reached is avoided (default: 1m)

        """
}
