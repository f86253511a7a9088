public import HTTP1

/// Decides which requests of browsers a member executes.
///
/// A browser sends the requests of any web page to any address that it reaches, also to one that is private to its machine.
/// It names the page in `Origin`, so the origin must be the member's own, or one of `--cors`.
/// A page can also let its own name resolve to the member (DNS rebinding), so the host must be the member's own, or one of `--host-whitelist`.
public struct BrowserAccess {
    /// What a request is for.
    public enum Target {
        /// The JSON API, probes and metrics.
        case api
        /// `*` in `--cors` does not allow these two. Configurations for etcd often have it, and were written only for the JSON API.
        case webSocket, page
    }

    private let origins: AllowedOrigins
    private let hosts: AllowedHosts
    private let advertised: [Endpoint]

    public init(_ settings: ServerSettings) {
        (origins, hosts) = (settings.origins, settings.hosts)
        advertised = settings.advertiseClientURLs + settings.advertisePeerURLs
    }

    /// The error response; nil if the request may be executed.
    ///
    /// - Parameter isSecure: whether it arrived with TLS. The browser has then verified that the host name belongs to the member.
    public func rejection(of request: HTTP1Request, for target: Target, isSecure: Bool) -> HTTP1Response? {
        let origin = request.value(of: "origin")
        // Browsers send no origin when they load a page or an image.
        guard origin != nil || target == .page else { return nil }
        let authority = request.value(of: "host") ?? ""
        if let origin, !origins.named.contains(origin), !(origins.hasWildcard && target == .api) {
            // A proxy may add TLS, but the member's own page never has less than its connection.
            let schemes = isSecure ? ["https://"] : ["http://", "https://"]
            guard !authority.isEmpty, schemes.contains(where: { $0 + authority.lowercased() == origin }) else {
                return Self.rejection(ofOrigin: origin)
            }
        }
        let host = AllowedHosts.withoutPort(authority)
        guard !isSecure, !hosts.names(host), !isOwn(host.lowercased()) else { return nil }
        return AllowedHosts.rejection(ofHost: host, wayOut: "name http://HOST:PORT of this address in its --cors")
    }

    /// Whether the name is safe from DNS rebinding: no attacker's DNS server can make it lead to the member.
    private func isOwn(_ host: String) -> Bool {
        // A browser always names a host.
        guard !host.isEmpty else { return true }
        let address = host.first == "[" && host.last == "]" ? host.dropFirst().dropLast() : host[...]
        if IPAddressText.readIPv4(address) != nil || IPAddressText.readIPv6(address) != nil { return true }
        // The operator has named the hosts of these origins too, as for a proxy that serves the page.
        let trusted = origins.named.compactMap {
            $0.split(separator: "/").last.map { AllowedHosts.withoutPort(String($0)) }
        }
        return (["localhost"] + advertised.map(\.address) + trusted).contains {
            $0 == host || $0 + "." == host || $0 == host + "."
        }
    }

    private static func rejection(ofOrigin origin: String) -> HTTP1Response {
        .text(
            403,
            """
            holdfast: web pages of the origin \(SettingsText.quoted(origin)) are not allowed. Nothing was read or changed.
            To allow them, add the origin to the member's --cors.

            """)
    }
}
