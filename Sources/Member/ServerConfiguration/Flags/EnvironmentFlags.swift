/// Settings from environment variables: `HOLDFAST_LISTEN_CLIENT_URLS` and `ETCD_LISTEN_CLIENT_URLS` set `--listen-client-urls`, and so on.
struct EnvironmentFlags {
    /// The prefix of a variable. An unknown variable with Holdfast's prefix is an error. Other programs also set variables that begin with `ETCD_`.
    enum Owner: String, CaseIterable {
        case holdfast = "HOLDFAST_"
        case etcd = "ETCD_"

        func variable(for flag: String) -> String { rawValue + flag.uppercased().replacing("-", with: "_") }
    }

    var holdfast: [GivenFlag] = []
    var etcd: [GivenFlag] = []
    var notes: [SettingsNote] = []

    /// Variables with these prefixes that are not settings of a member:
    /// those for tests and clients, and those that clients set for the programs that they start, which may be members.
    private static let foreign: Set<String> = [
        "HOLDFAST_SHARED", "HOLDFAST_SEED", "HOLDFAST_RUNS", "HOLDFAST_STATISTICS", "HOLDFAST_RAFT_SEEDS",
        "HOLDFAST_ENDPOINTS", "HOLDFAST_TIMEOUT", "HOLDFAST_USER", "HOLDFAST_PASSWORD", "HOLDFAST_WRITE_OUT",
        "HOLDFAST_HEX", "HOLDFAST_BASE64", "HOLDFAST_LOCK_NAME", "HOLDFAST_LOCK_TOKEN", "HOLDFAST_FENCE",
        "HOLDFAST_ELECTION_NAME", "HOLDFAST_ELECTION_TOKEN", "HOLDFAST_EVENT", "HOLDFAST_KEY", "HOLDFAST_VALUE",
        "HOLDFAST_REVISION", "HOLDFAST_CACERT", "HOLDFAST_CERT", "HOLDFAST_CERT_KEY",
        "HOLDFAST_INSECURE_SKIP_TLS_VERIFY", "HOLDFAST_DEST_PASSWORD",
        // etcd reads this variable only on processors that it does not support.
        "ETCD_UNSUPPORTED_ARCH",
    ]

    private static let rulesByName = Dictionary(
        FlagTable.rules.map { (Owner.etcd.variable(for: $0.name).dropFirst(Owner.etcd.rawValue.count), $0) },
        uniquingKeysWith: { first, _ in first })

    /// The flags from the environment, sorted by the names of the variables, and notes about the others.
    ///
    /// A variable with an empty value counts as not set, as in etcd.
    init(_ environment: [String: String]) throws(SettingsError) {
        for (name, value) in environment.sorted(by: { $0.key < $1.key }) {
            guard let owner = Owner.allCases.first(where: { name.hasPrefix($0.rawValue) }), !Self.foreign.contains(name)
            else { continue }
            if let rule = Self.rulesByName[name.dropFirst(owner.rawValue.count)] {
                let cleaned = try Self.cleaned(value, of: name)
                guard !cleaned.isEmpty || rule.keepsEmptyValue else { continue }
                let flag = GivenFlag(rule: rule, value: cleaned, subject: name)
                switch owner {
                case .holdfast: holdfast.append(flag)
                case .etcd: etcd.append(flag)
                }
                continue
            }
            if Self.isServiceLink(name, in: environment) {
                notes.append(SettingsNote(.information, "\(name) describes a Kubernetes service and is not a setting"))
                continue
            }
            let flag = name.dropFirst(owner.rawValue.count).lowercased().replacing("_", with: "-")
            let subject = name.utf8.allSatisfy { (0x21...0x7E).contains($0) } ? name : SettingsText.quoted(name)
            let near = FlagTable.namesNear(flag).map(owner.variable)
            let hint = near.isEmpty ? "see holdfast serve --help" : "did you mean \(near.joined(separator: " or "))?"
            switch owner {
            case .holdfast: throw SettingsError(subject, "is not known; \(hint)")
            case .etcd: notes.append(SettingsNote(.warning, "\(subject) is not known and is ignored; \(hint)"))
            }
        }
    }

    /// Some programs that read files of variables leave a CR at the end of a value, or the quotes around it.
    private static func cleaned(_ value: String, of name: String) throws(SettingsError) -> String {
        var bytes = Array(value.utf8)[...]
        while let last = bytes.last, last == 0x0D || last == 0x0A { bytes.removeLast() }
        guard bytes.count > 1, let first = bytes.first, first == bytes.last, first == 0x22 || first == 0x27 else {
            return String(decoding: bytes, as: UTF8.self)
        }
        throw SettingsError(
            name, "has quotes around its value, as docker --env-file and others pass them on; remove the quotes")
    }

    /// Whether Kubernetes has created the variable. It adds some for each service of a namespace to every container,
    /// so a service named holdfast would otherwise prevent its members from starting.
    private static func isServiceLink(_ name: String, in environment: [String: String]) -> Bool {
        for marker in ["_SERVICE_HOST", "_SERVICE_PORT", "_PORT"] {
            for found in name.ranges(of: marker) {
                let rest = name[found.upperBound...]
                guard rest.isEmpty || (rest.first == "_" && marker != "_SERVICE_HOST") else { continue }
                let service = name[..<found.lowerBound]
                if environment["\(service)_SERVICE_HOST"] != nil, environment["\(service)_SERVICE_PORT"] != nil {
                    return true
                }
            }
        }
        return false
    }
}
