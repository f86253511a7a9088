internal import EtcdAPI
internal import HTTP1
internal import JSONAPI
internal import WebPage

/// A path of the web page.
enum PageRoute: Equatable {
    case file(PageFile)
    /// A stream of server-sent events with the responses of some calls, see ``PageSubscription``.
    case events
    /// A single call as JSON.
    case call(AnyMethod)
    case unknown

    private static let callPrefix = "/ui/call"

    /// Nil for a path that does not belong to the page.
    init?(_ path: String, _ routes: JSONRoutes) {
        guard path == "/" || path.hasPrefix("/ui/") else { return nil }
        if path == "/ui/events" {
            self = .events
        } else if path.hasPrefix(Self.callPrefix),
            let method = routes.method(at: String(path.dropFirst(Self.callPrefix.count))),
            method.page == .call
        {
            self = .call(method)
        } else {
            self = PageFile(path: path).map(Self.file) ?? .unknown
        }
    }

    /// The fields of every response.
    ///
    /// - Parameter images: further sources of images. The page finds a member that runs by loading its icon.
    static func fields(images: [String] = []) -> [HTTP1Field] {
        let policy = [
            "default-src 'none'", "script-src 'self'", "style-src 'self'", "connect-src 'self'",
            (["img-src 'self'"] + images).joined(separator: " "), "base-uri 'none'", "form-action 'none'",
            "frame-ancestors 'none'", "require-trusted-types-for 'script'",
        ]
        return [
            HTTP1Field("Content-Security-Policy", policy.joined(separator: "; ")),
            HTTP1Field("X-Frame-Options", "DENY"),
            HTTP1Field("X-Content-Type-Options", "nosniff"), HTTP1Field("Referrer-Policy", "no-referrer"),
            HTTP1Field("Cache-Control", "no-store"),
        ]
    }

    /// A member's client URL as a source of the content security policy; nil if it is not an HTTP URL with a port.
    ///
    /// The host is a wildcard if it must not be revealed, or if a policy cannot name it, as with IPv6 addresses.
    static func imageSource(_ url: String, hidesHost: Bool) -> String? {
        guard let scheme = ["http://", "https://"].first(where: url.hasPrefix), let colon = url.lastIndex(of: ":"),
            let port = UInt16(url[url.index(after: colon)...])
        else { return nil }
        let host = url[..<colon].dropFirst(scheme.count)
        let isName =
            !host.isEmpty && host.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-.".contains($0)) }
        return "\(scheme)\(isName && !hidesHost ? host : "*"):\(port)/ui/icon.svg"
    }
}
