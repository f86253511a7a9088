public import HTTP1

/// The origins of web pages, besides the member's own, that may use its HTTP ports: `--cors`. By default there are none.
public enum AllowedOrigins: Hashable, Sendable {
    case all
    /// `*` and some names: every page may make calls, and only pages of the named origins may open WebSockets.
    case allNaming([String])
    case only([String])

    /// Parses a comma-separated list of origins. One with `*` allows all, as in etcd.
    static func read(_ values: FlagValues) throws(SettingsError) -> AllowedOrigins {
        guard let text = values.text(.crossOrigins), !text.isEmpty else { return .only([]) }
        var origins = text.split(separator: ",", omittingEmptySubsequences: false).map(spelledByBrowsers)
        let hasAll = origins.contains("*")
        // Besides `*` etcd accepts any text, so an invalid origin must not prevent the start.
        if hasAll { origins.removeAll { !isOrigin($0) } }
        guard origins.count <= SettingsLimits.originsMax else {
            throw SettingsError(
                values.subject(.crossOrigins), "at most \(SettingsLimits.originsMax) origins are allowed")
        }
        guard origins.allSatisfy(isOrigin) else {
            throw SettingsError(values.subject(.crossOrigins), "must be origins such as https://example.org, or *")
        }
        return hasAll ? origins.isEmpty ? .all : .allNaming(origins) : .only(origins)
    }

    private static func isOrigin(_ text: String) -> Bool {
        text.utf8.allSatisfy { (0x21...0x7E).contains($0) } && text.contains("://")
            && text.utf8.count <= SettingsLimits.originBytesMax
    }

    /// Browsers send an origin in lower case and without a slash at its end (RFC 6454 §6.2).
    private static func spelledByBrowsers(_ text: Substring) -> String {
        let origin = SettingsText.trimmed(text).lowercased()
        return origin.hasSuffix("/") && !origin.hasSuffix("://") ? String(origin.dropLast()) : origin
    }

    /// The origins in the list, without `*`.
    public var named: [String] {
        switch self {
        case .all: []
        case .allNaming(let origins), .only(let origins): origins
        }
    }

    /// Whether the list has `*`.
    var hasWildcard: Bool {
        if case .only = self { false } else { true }
    }

    /// The CORS fields of a response. They allow the page to read it only if its origin is allowed.
    public func fields(for request: HTTP1Request) -> [HTTP1Field] {
        // A browser must not take a cached response to a request without an origin for one with an origin.
        let vary = HTTP1Field("Vary", "Origin")
        let methods = HTTP1Field("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
        let headers = "accept, content-type, authorization"
        guard let origin = request.value(of: "origin") else {
            // Other clients than browsers get etcd's fields.
            guard hasWildcard || named.isEmpty else { return [vary] }
            return [
                vary, methods, HTTP1Field("Access-Control-Allow-Origin", "*"),
                HTTP1Field("Access-Control-Allow-Headers", headers),
            ]
        }
        let allowed = hasWildcard ? "*" : named.contains(origin) ? origin : nil
        // The wildcard covers every header but `authorization`.
        return [
            vary, methods, HTTP1Field("Access-Control-Allow-Headers", headers + ", *"),
            HTTP1Field(
                "Access-Control-Expose-Headers",
                "holdfast-outcome, holdfast-class, holdfast-attempt, holdfast-fence, holdfast-taken"),
        ] + (allowed.map { [HTTP1Field("Access-Control-Allow-Origin", $0)] } ?? [])
    }
}
