public import HTTP1

/// The host names that HTTP requests to the client port may use: `--host-whitelist`.
///
/// This prevents DNS rebinding (CVE-2018-5702):
/// a web page could let its own name resolve to this member, and then send requests as if it came from here.
public enum AllowedHosts: Hashable, Sendable {
    case all
    case only([String])

    /// Parses a comma-separated list of hosts, which are compared byte by byte.
    /// A list with `*` allows all. An empty one allows only requests without a host, as in etcd.
    static func read(_ values: FlagValues) throws(SettingsError) -> AllowedHosts {
        guard let text = values.text(.hostWhitelist) else { return .all }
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

    /// The error response to a request with another host name; nil if the name is allowed.
    public func rejection(of request: HTTP1Request) -> HTTP1Response? {
        guard case .only(let hosts) = self else { return nil }
        let host = Self.withoutPort(request.values(of: "host").first ?? "")
        guard !hosts.contains(host) else { return nil }
        return .text(
            421,
            """
            holdfast: this member is not to be asked as "\(host)": nothing was read or changed.
            Use a name of its --host-whitelist, or add this one there.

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
