/// Settings from environment variables: `HOLDFAST_LISTEN_CLIENT_URLS` and `ETCD_LISTEN_CLIENT_URLS` set `--listen-client-urls`, and so on.
struct EnvironmentFlags {
    /// The prefix of a variable. Clients and other programs use both prefixes too.
    enum Owner: String, CaseIterable {
        case holdfast = "HOLDFAST_"
        case etcd = "ETCD_"

        func variable(for flag: String) -> String { rawValue + flag.uppercased().replacing("-", with: "_") }
    }

    var holdfast: [GivenFlag] = []
    var etcd: [GivenFlag] = []
    var unknown: [UnknownSetting] = []
    var notes: [SettingsNote] = []

    private static let rulesByName = Dictionary(
        FlagTable.rules.map { (Owner.etcd.variable(for: $0.name).dropFirst(Owner.etcd.rawValue.count), $0) },
        uniquingKeysWith: { first, _ in first })

    /// The flags from the environment, sorted by the names of the variables, and the other variables with these prefixes.
    ///
    /// A variable with an empty value counts as not set, as in etcd.
    init(_ environment: [String: String]) throws(SettingsError) {
        for (name, value) in environment.sorted(by: { $0.key < $1.key }) {
            guard let owner = Owner.allCases.first(where: { name.hasPrefix($0.rawValue) }) else { continue }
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
            guard !OtherVariables.names.contains(name) else { continue }
            let flag = name.dropFirst(owner.rawValue.count).lowercased().replacing("_", with: "-")
            let subject = name.utf8.allSatisfy { (0x21...0x7E).contains($0) } ? name : SettingsText.quoted(name)
            unknown.append(
                UnknownSetting(
                    subject: subject, name: flag, value: SettingsText.trimmed(value), source: .variable(owner),
                    near: FlagTable.namesNear(flag)))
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
    /// so a service named holdfast-peer would otherwise prevent its members from starting.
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
