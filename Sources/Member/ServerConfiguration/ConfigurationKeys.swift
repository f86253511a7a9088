/// The meaning of the keys in a configuration file. Keys in a section have its name and a dot as a prefix.
enum ConfigurationKeys {
    enum Meaning {
        case flag(FlagRule)
        case section
        /// With the most similar keys.
        case unknown([String])
    }

    /// `key` is in lower case, and `section` empty or ends with a dot.
    static func meaning(of key: String, in section: String) -> Meaning {
        let path = section + key
        if let name = flagsByKey[path], let rule = FlagTable.rule(named: name) ?? withoutFlag[name] {
            return .flag(rule)
        }
        if flagsByKey.keys.contains(where: { $0.hasPrefix(path + ".") }) { return .section }
        // etcd ignores the name of a flag in the section of that flag, though installers write it.
        if let rule = FlagTable.rule(named: key),
            flagsByKey.contains(where: { $0.value == key && $0.key.hasPrefix(section) }), !section.isEmpty
        {
            return .flag(rule)
        }
        // A configuration file cannot name another one.
        if section.isEmpty, key != SupportedFlag.configFile.rawValue, let rule = FlagTable.rule(named: key) {
            return .flag(rule)
        }
        let candidates = section.isEmpty ? FlagTable.rules.map(\.name) + sections : flagsByKey.keys.sorted()
        return .unknown(FlagTable.namesNear(path, among: candidates.filter { $0 != SupportedFlag.configFile.rawValue }))
    }

    /// Whether an unknown key is in a section for TLS, or resembles one or a flag that is more than tuning.
    static func mayProtect(in section: String, near: [String]) -> Bool {
        section.hasSuffix("-security.")
            || near.contains { $0.hasSuffix("-security") || FlagTable.rule(named: $0)?.stake ?? .tuning != .tuning }
    }

    /// Flags with comma-separated values, which may also be lists in a file.
    static let listed: Set = [
        "listen-peer-urls", "listen-client-urls", "listen-client-http-urls", "listen-metrics-urls",
        "initial-advertise-peer-urls", "advertise-client-urls", "initial-cluster", "cors", "host-whitelist",
        "log-outputs", "log-output", "cipher-suites", "client-cert-allowed-hostname", "peer-cert-allowed-cn",
        "peer-cert-allowed-hostname", "discovery-endpoints", "backup-recipient", allowedNames,
    ]

    private static let allowedNames = "client-transport-security.allowed-cn"

    /// The key for a flag in etcd's files: in a section, if there is one for it.
    static func key(of flag: String) -> String {
        flagsByKey.filter { $0.value == flag && $0.key.contains(".") }.keys.min() ?? flag
    }

    /// Keys without a flag.
    static let withoutFlag: [String: FlagRule] = [
        allowedNames: FlagRule(
            allowedNames, .text, only: "", because: "common names of clients are not checked; use allowed-hostname"),
        "client-transport-security.skip-client-san-verification": FlagRule(
            "client-transport-security.skip-client-san-verification", .boolean,
            meaningless: "the address of a client is not compared with its certificate"),
    ]

    private static let sections = [
        "client-transport-security", "peer-transport-security", "socket-options", "discovery-config",
    ]

    /// The flags for keys with other names.
    private static let flagsByKey: [String: String] = [
        "experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries",

        "client-transport-security.cert-file": "cert-file",
        "client-transport-security.key-file": "key-file",
        "client-transport-security.trusted-ca-file": "trusted-ca-file",
        "client-transport-security.client-cert-auth": "client-cert-auth",
        "client-transport-security.client-cert-file": "client-cert-file",
        "client-transport-security.client-key-file": "client-key-file",
        "client-transport-security.client-crl-file": "client-crl-file",
        "client-transport-security.auto-tls": "auto-tls",
        allowedNames: allowedNames,
        "client-transport-security.allowed-hostname": "client-cert-allowed-hostname",
        "client-transport-security.skip-client-san-verification":
            "client-transport-security.skip-client-san-verification",

        "peer-transport-security.cert-file": "peer-cert-file",
        "peer-transport-security.key-file": "peer-key-file",
        "peer-transport-security.trusted-ca-file": "peer-trusted-ca-file",
        "peer-transport-security.client-cert-auth": "peer-client-cert-auth",
        "peer-transport-security.client-cert-file": "peer-client-cert-file",
        "peer-transport-security.client-key-file": "peer-client-key-file",
        "peer-transport-security.peer-crl-file": "peer-crl-file",
        "peer-transport-security.auto-tls": "peer-auto-tls",
        "peer-transport-security.allowed-cn": "peer-cert-allowed-cn",
        "peer-transport-security.allowed-hostname": "peer-cert-allowed-hostname",
        "peer-transport-security.skip-client-san-verification": "peer-skip-client-san-verification",

        "socket-options.reuse-port": "socket-reuse-port",
        "socket-options.reuse-address": "socket-reuse-address",

        "discovery-config.token": "discovery-token",
        "discovery-config.client.endpoints": "discovery-endpoints",
        "discovery-config.client.dial-timeout": "discovery-dial-timeout",
        "discovery-config.client.request-timeout": "discovery-request-timeout",
        "discovery-config.client.keepalive-time": "discovery-keepalive-time",
        "discovery-config.client.keepalive-timeout": "discovery-keepalive-timeout",
        "discovery-config.client.secure.cert": "discovery-cert",
        "discovery-config.client.secure.key": "discovery-key",
        "discovery-config.client.secure.cacert": "discovery-cacert",
        "discovery-config.client.secure.insecure-transport": "discovery-insecure-transport",
        "discovery-config.client.secure.insecure-skip-tls-verify": "discovery-insecure-skip-tls-verify",
        "discovery-config.client.auth.username": "discovery-user",
        "discovery-config.client.auth.password": "discovery-password",
    ]
}
