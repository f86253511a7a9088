/// A file of the web page, compiled into the program.
public struct PageFile: Equatable, Sendable {
    public let bytes: [UInt8]
    public let contentType: String

    /// Nil if no file has this path.
    public init?(path: String) {
        guard let file = Self.all[path] else { return nil }
        self = file
    }

    private init(_ bytes: [UInt8], _ type: String = "text/javascript") {
        (self.bytes, contentType) = (bytes, "\(type); charset=utf-8")
    }

    private static let all = [
        "/": PageFile(PackageResources.index_html, "text/html"),
        "/ui/style.css": PageFile(PackageResources.style_css, "text/css"),
        "/ui/icon.svg": PageFile(PackageResources.icon_svg, "image/svg+xml"),
        "/ui/app.js": PageFile(PackageResources.app_js),
        "/ui/dom.js": PageFile(PackageResources.dom_js),
        "/ui/format.js": PageFile(PackageResources.format_js),
        "/ui/stream.js": PageFile(PackageResources.stream_js),
        "/ui/overview.js": PageFile(PackageResources.overview_js),
        "/ui/keys.js": PageFile(PackageResources.keys_js),
        "/ui/values.js": PageFile(PackageResources.values_js),
        "/ui/coordination.js": PageFile(PackageResources.coordination_js),
        "/ui/registries.js": PageFile(PackageResources.registries_js),
        "/ui/policies.js": PageFile(PackageResources.policies_js),
    ]
}
