extension Endpoint {
    /// Which hosts a URL may have.
    public enum HostRule {
        /// A numeric address or `localhost`, which need no resolver.
        case numeric
        /// Also names, which clients resolve themselves.
        case anyName
    }

    /// Why a text is not a valid URL.
    public struct Malformed: Error, Hashable {
        public var reason: String

        public init(reason: String) { self.reason = reason }
    }

    /// Reads one URL of the form `http://host:port` or `https://host:port`.
    ///
    /// - Parameter allowsAnyPort: Whether the port may be 0. A member that listens there gets a port from the system.
    public static func read(
        _ text: Substring, hosts: HostRule, allowsAnyPort: Bool = false
    ) throws(Malformed) -> Endpoint {
        let quoted = SettingsText.quoted(text)
        guard let schemeEnd = text.firstRange(of: "://") else {
            throw Malformed(reason: "\(quoted) is not a URL of the form http://host:port")
        }
        let isSecure: Bool
        switch text[..<schemeEnd.lowerBound].lowercased() {
        case "http": isSecure = false
        case "https": isSecure = true
        case "unix", "unixs":
            throw Malformed(
                reason: "\(quoted) names a Unix socket; only http://host:port and https://host:port are allowed")
        default:
            throw Malformed(reason: "\(quoted) has another scheme than http:// or https://")
        }
        let rest = text[schemeEnd.upperBound...]
        guard !rest.contains(where: { "/?#@\\".contains($0) }) else {
            throw Malformed(reason: "\(quoted) has more than host and port; only http://host:port is allowed")
        }
        guard let colon = rest.lastIndex(of: ":"), let port = readPort(rest[rest.index(after: colon)...]),
            port > 0 || allowsAnyPort
        else {
            throw Malformed(reason: "\(quoted) needs a port from 1 to 65535, as in http://127.0.0.1:2379")
        }
        guard let host = readHost(rest[..<colon]) else {
            throw Malformed(reason: "\(quoted) has no valid host; an IPv6 address stands in brackets")
        }
        if case .name = host, case .numeric = hosts {
            throw Malformed(
                reason: "\(quoted) has a host name; only a numeric IP address or localhost is allowed here")
        }
        return Endpoint(host: host, port: port, isSecure: isSecure)
    }

    private static func readPort(_ text: Substring) -> UInt16? {
        guard (1...5).contains(text.utf8.count), text.utf8.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }) else { return nil }
        return UInt16(text)
    }

    private static func readHost(_ text: Substring) -> Host? {
        if text.first == "[" {
            guard text.last == "]", text.count > 2, let address = IPAddressText.readIPv6(text.dropFirst().dropLast())
            else { return nil }
            return .ipv6(high: address.high, low: address.low)
        }
        if let address = IPAddressText.readIPv4(text) { return .ipv4(address) }
        let name = text.lowercased()
        if name == "localhost" { return .localhost }
        return isHostName(name) ? .name(name) : nil
    }

    /// RFC 1123 §2.1: letters, digits and inner hyphens between dots. Underscores are allowed too, because Docker Compose uses them in the names of
    /// containers. A dot at the end prevents resolvers from trying search domains. If the last label had only digits, the name would be an address.
    private static func isHostName(_ name: String) -> Bool {
        guard (1...253).contains(name.utf8.count) else { return false }
        var labels = name.split(separator: ".", omittingEmptySubsequences: false)
        if labels.count > 1, labels.last == "" { labels.removeLast() }
        let wellFormed = labels.allSatisfy { label in
            (1...63).contains(label.utf8.count) && label.first != "-" && label.last != "-"
                && label.utf8.allSatisfy {
                    (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D || $0 == 0x5F
                }
        }
        guard wellFormed, let last = labels.last else { return false }
        return !last.utf8.allSatisfy { (0x30...0x39).contains($0) }
    }
}
