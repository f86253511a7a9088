public import HTTP1

/// The host names that HTTP requests to the client port may use: `--host-whitelist`.
///
/// This prevents DNS rebinding (CVE-2018-5702):
/// a web page could let its own name resolve to this member, and then send requests as if it came from here.
public enum AllowedHosts: Hashable, Sendable {
    /// The default: programs may use any name, and browsers only the member's own. See ``BrowserAccess``.
    case own
    case all
    case only([String])

    /// Parses a comma-separated list of hosts, which are compared byte by byte.
    /// A list with `*` allows all. An empty one allows only requests without a host, as in etcd.
    static func read(_ values: FlagValues) throws(SettingsError) -> AllowedHosts {
        guard let text = values.text(.hostWhitelist) else { return .own }
        let hosts = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        if hosts.contains("*") { return .all }
        guard hosts.count <= SettingsLimits.hostsMax, text.utf8.count <= SettingsLimits.hostsBytesMax else {
            throw SettingsError(
                values.subject(.hostWhitelist),
                "at most \(SettingsLimits.hostsMax) hosts of \(SettingsLimits.hostsBytesMax) bytes together are allowed"
            )
        }
        return .only(hosts)
    }

    /// Whether the operator has allowed this host.
    func names(_ host: String) -> Bool {
        switch self {
        case .own: false
        case .all: true
        case .only(let hosts): hosts.contains(host)
        }
    }

    /// The error response to a request whose host name a list lacks; nil without a list, or if it has the name.
    public func rejection(of request: HTTP1Request) -> HTTP1Response? {
        guard case .only(let hosts) = self else { return nil }
        let host = Self.withoutPort(request.values(of: "host").first ?? "")
        return hosts.contains(host)
            ? nil : Self.rejection(ofHost: host, wayOut: "add this name to its --host-whitelist")
    }

    static func rejection(ofHost host: String, wayOut: String) -> HTTP1Response {
        .text(
            421,
            """
            holdfast: this member is not to be asked as \(SettingsText.quoted(host)): nothing was read or changed.
            Use one of its allowed names, or \(wayOut).

            """)
    }

    /// As Go's `net.SplitHostPort`: the host before the last colon, without its brackets. Text without a port stays as it is.
    static func withoutPort(_ text: String) -> String {
        guard let colon = text.lastIndex(of: ":") else { return text }
        let host = text[..<colon]
        if host.first == "[", host.last == "]", !host.dropFirst().contains("["), !host.dropLast().contains("]") {
            return String(host.dropFirst().dropLast())
        }
        return host.contains { ":[]".contains($0) } ? text : String(host)
    }
}
