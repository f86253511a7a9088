internal import LinuxSystem

/// A Unix socket for clients: `unix:///run/holdfast.sock`, or `unixs://` with TLS.
public struct SocketFile: Hashable, Sendable, CustomStringConvertible {
    /// Relative to the working directory unless it starts with a slash.
    public var path: String
    /// Whether the scheme is `unixs`.
    public var isSecure: Bool

    public init(path: String, isSecure: Bool = false) {
        self.path = path
        self.isSecure = isSecure
    }

    public var description: String { "\(isSecure ? "unixs" : "unix")://\(path)" }

    /// Nil if the text has another scheme.
    public static func read(_ text: String) throws(Endpoint.Malformed) -> SocketFile? {
        guard let schemeEnd = text.firstRange(of: "://") else { return nil }
        let scheme = text[..<schemeEnd.lowerBound].lowercased()
        guard scheme == "unix" || scheme == "unixs" else { return nil }
        let path = text[schemeEnd.upperBound...]
        let bytesMax = SocketAddress.pathBytesMax
        guard (1...bytesMax).contains(path.utf8.count), path.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
            throw Endpoint.Malformed(
                reason:
                    "\(SettingsText.quoted(text)) needs a path of at most \(bytesMax) bytes, as in unix:///run/holdfast.sock"
            )
        }
        return SocketFile(path: String(path), isSecure: scheme == "unixs")
    }
}
