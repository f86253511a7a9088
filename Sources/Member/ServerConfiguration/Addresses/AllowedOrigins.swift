public import HTTP1

/// The origins of web pages that may use the client port: `--cors`.
public enum AllowedOrigins: Hashable, Sendable {
    case all
    /// `*` and some names: every page may read responses, and only pages of the named origins may open WebSockets.
    case allNaming([String])
    case only([String])

    /// Parses a comma-separated list of origins. An empty one, or one with `*`, allows all, as in etcd.
    static func read(_ values: FlagValues) throws(SettingsError) -> AllowedOrigins {
        guard let text = values.text(.crossOrigins), !text.isEmpty else { return .all }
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

    /// The CORS fields of a response; none if the page may not read it.
    public func fields(for request: HTTP1Request) -> [HTTP1Field] {
        let origin: String
        switch self {
        case .all, .allNaming: origin = "*"
        case .only(let origins):
            guard let requesting = request.values(of: "origin").first, origins.contains(requesting) else { return [] }
            origin = requesting
        }
        // Browsers name the origin. Other clients get exactly etcd's fields.
        let isBrowser = !request.values(of: "origin").isEmpty
        let ownFields = isBrowser ? ", holdfast-request-id, holdfast-fence, holdfast-min-revision" : ""
        return [
            HTTP1Field("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE"),
            HTTP1Field("Access-Control-Allow-Origin", origin),
            HTTP1Field("Access-Control-Allow-Headers", "accept, content-type, authorization" + ownFields),
        ] + (isBrowser ? [HTTP1Field("Access-Control-Expose-Headers", "holdfast-outcome")] : [])
    }
}
