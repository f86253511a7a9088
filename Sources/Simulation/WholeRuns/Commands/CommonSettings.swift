internal import Holdfast
internal import Workloads

/// The flags and variables of all commands. Each setting comes from a random source, and lower sources may have a wrong value.
struct CommonSettings {
    private static let options = [
        "--timeout=3s", "--dial-timeout=1s", "--keepalive-time=10s", "--keepalive-timeout=3s", "--insecure-transport",
        "--debug",
    ]

    /// Uses of ``CommandCoverage``.
    static let declared =
        ["--endpoints", "--user", "--password", "--write-out"] + options.map { String($0.prefix { $0 != "=" }) }

    private(set) var flags: [String] = []
    private(set) var variables: [String: String] = [:]
    /// What is typed at the prompt for the password of each user.
    private(set) var passwords: [String: String]

    init(for call: CommandLineCall, in format: CommandOutput.Format, _ worker: Worker) {
        passwords = call.passwords
        let endpoints = call.endpoint ?? worker.client.configuration.endpoints.joined(separator: ",")
        switch worker.draw(below: 4) {
        case 0: (flags, variables["HOLDFAST_ENDPOINTS"]) = (["--endpoints", endpoints], ",")
        case 1: variables["ETCDCTL_ENDPOINTS"] = endpoints
        default: variables = ["HOLDFAST_ENDPOINTS": endpoints, "ETCDCTL_ENDPOINTS": ","]
        }
        if let user = call.user ?? worker.client.configuration.user { logIn(as: user, worker) }
        if format != .simple { flags += [worker.pick(["-w", "--write-out"]), format.rawValue] }
        // `snapshot save` has its own time limits.
        if call.arguments[0] != "snapshot", worker.happens(oneIn: 6) { flags.append(worker.pick(Self.options)) }
    }

    private mutating func logIn(as user: HoldfastClient.Configuration.User, _ worker: Worker) {
        let whole = "\(user.name):\(user.password)"
        switch worker.draw(below: 6) {
        case 0: (flags, variables["HOLDFAST_USER"]) = (flags + ["--user", whole], "other:wrong")
        case 1:
            flags += ["--user", user.name, "--password", user.password]
            variables["HOLDFAST_PASSWORD"] = "wrong"
        case 2: variables.merge(["HOLDFAST_USER": user.name, "HOLDFAST_PASSWORD": user.password]) { $1 }
        case 3 where passwords[user.name] == nil:
            (flags, passwords[user.name]) = (flags + ["--user", user.name], user.password)
        default: variables["HOLDFAST_USER"] = whole
        }
    }

    /// `--debug` names the source of the endpoints, and hides passwords.
    func agree(withErrors errors: String) -> Bool {
        !flags.contains("--debug") || (errors.lowercased().contains("endpoints=") && !errors.contains("secret"))
    }
}
