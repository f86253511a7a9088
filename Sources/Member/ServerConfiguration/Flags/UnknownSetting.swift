internal import Arguments

/// A variable, or a key of the configuration file, that is no setting of a member.
///
/// One with Holdfast's prefix is an error. etcd ignores the others, and installers set some, so only the name can show that it was meant for the member.
struct UnknownSetting {
    enum Source {
        case variable(EnvironmentFlags.Owner)
        /// The section is empty, or ends with a dot.
        case key(section: String)
    }

    var subject: String
    /// In the form of a flag: in lower case, with `-` between the words.
    var name: String
    var value: String
    var source: Source
    /// The most similar flags or keys.
    var near: [String]
    /// Whether it has keys below it, any of which may ask for a protection.
    var isSection = false

    /// Throws if the name asks for a protection or a place that the other settings do not give. Otherwise returns the line for the log.
    func check(beside values: FlagValues) throws(SettingsError) -> SettingsNote {
        if let wayOut = wayOutOfKnownRequest(beside: values) {
            throw SettingsError(subject, "is not known; remove it, and \(wayOut)")
        }
        let misspelt = FlagTable.supportedRules.filter { isMisspelling(of: $0.name) }
        let isLost =
            misspelt.contains { $0.stake != .tuning && $0.isRequest(value) }
            && !misspelt.contains { values.isSet(named: $0.setting) }
        var names = misspelt.isEmpty || near.contains { $0.contains(".") } ? near : misspelt.map(\.name)
        if case .variable(let owner) = source { names = names.map(owner.variable) }
        let hint = names.isEmpty ? "see holdfast serve --help" : "did you mean \(names.joined(separator: " or "))?"
        let isError =
            switch source {
            case .variable(.etcd): isLost
            case .variable(.holdfast): true
            case .key(let section): isLost || isSection || isOn && ConfigurationKeys.mayProtect(in: section, near: near)
            }
        guard !isError else { throw SettingsError(subject, "is not known; \(hint)") }
        return SettingsNote(.warning, "\(subject) is not known and is ignored; \(hint)")
    }

    private var words: [Substring] { name.split(separator: "-") }

    private var isOn: Bool { !["", "0", "false", "no", "off"].contains(value.lowercased()) }

    /// A typing error, or a last word that is cut short or written out, as in `backup-dir` and `data-directory`.
    private func isMisspelling(of flag: String) -> Bool {
        if words.count > 1, words.count == flag.split(separator: "-").count,
            flag.hasPrefix(name) || name.hasPrefix(flag)
        {
            return true
        }
        let distanceMax = flag.count < 12 ? 1 : 2
        return abs(name.count - flag.count) <= distanceMax && Suggestion.distance(name, flag) <= distanceMax
    }

    /// How to get what the name asks for in other words than a flag's, as the settings of images and charts for etcd do. Nil if it is given already.
    private func wayOutOfKnownRequest(beside values: FlagValues) -> String? {
        guard isOn else { return nil }
        func has(_ parts: String...) -> Bool { parts.contains { "-\(name)-".contains($0) } }
        func unless(_ flags: SupportedFlag..., say wayOut: String) -> String? {
            flags.contains(where: values.isRequested) ? nil : wayOut
        }
        let isSwitch = ["1", "true", "yes", "on"].contains(value.lowercased())
        let logins = "to require logins, run \"holdfast user add root\" and \"holdfast auth enable\" once"
        if has("-root-pass") { return logins }
        if has("-from-snapshot-", "-disaster-recovery-") {
            return "to start from a backup, run \"holdfast snapshot restore\" first"
        }
        if has("-encrypt") { return unless(.backupRecipient, say: "to encrypt backups, set --backup-recipient") }
        var tls = has("-peer-") ? TLSFlags.peers : TLSFlags.clients
        if case .key("peer-transport-security.") = source { tls = .peers }
        if has("-ca-file-", "-trusted-ca-") {
            return unless(tls.authorities, say: "to require certificates, set --\(tls.authorities.rawValue)")
        }
        if has("-crl-") {
            return unless(tls.revocations, say: "to revoke certificates, set --\(tls.revocations.rawValue)")
        }
        guard isSwitch, !has("-skip-", "-disable", "-no-", "-none-") else { return nil }
        if has("-cert-auth", "-client-auth", "-peer-auth") {
            return unless(
                tls.requirement, tls.authorities, say: "to require certificates, set --\(tls.requirement.rawValue)")
        }
        if has("-auth-", "-authentication-", "-rbac-") { return unless(.clientCertificates, say: logins) }
        guard has("-tls-", "-ssl-") else { return nil }
        return unless(
            tls.certificate, tls.selfSigned,
            say: "for TLS, set --\(tls.certificate.rawValue) and --\(tls.key.rawValue)")
    }
}
