internal import CLinux

/// An IPv4 or IPv6 address and a port, or the path of a Unix socket.
public struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
    public enum Host: Hashable, Sendable {
        /// In host byte order: 127.0.0.1 is 0x7F00_0001.
        case v4(UInt32)
        /// Two big-endian halves, and the interface number for link-local addresses (otherwise 0).
        case v6(high: UInt64, low: UInt64, scope: UInt32)
        /// A Unix socket, reachable only on this machine. The path of a client's address is empty. There is no port.
        case path(String)
    }

    public var host: Host
    public var port: UInt16

    public init(_ host: Host, port: UInt16) {
        self.host = host
        self.port = port
    }

    /// Creates the address of a Unix socket. Returns nil if the path is empty or too long for the kernel.
    public init?(path: String) {
        guard (1...Self.pathBytesMax).contains(path.utf8.count), !path.utf8.contains(0) else { return nil }
        self.init(.path(path), port: 0)
    }

    public static let pathBytesMax = 107

    public static func loopback(port: UInt16) -> SocketAddress { SocketAddress(.v4(0x7F00_0001), port: port) }

    /// Whether it stands for every address of this machine.
    public var isWildcard: Bool { host == .v4(0) || host == .v6(high: 0, low: 0, scope: 0) }

    /// Parses `127.0.0.1:2379`, `[::1]:2379`, `localhost:2379` (as IPv4), or `:2379` (all interfaces).
    /// Returns nil for anything else, including other host names: use `resolve` for those.
    public init?(_ text: String) {
        guard let (name, port) = Self.split(text), let host = Self.numericHost(name) else { return nil }
        self.init(host, port: port)
    }

    /// Returns the addresses of `host:port`, at most 16; looks up names with the system's resolver. May block for seconds:
    /// call it on a worker thread, or before the loop starts.
    public static func resolve(_ text: String) -> Result<[SocketAddress], ResolveError> {
        guard let (name, port) = split(text) else { return .failure(ResolveError(text, "not of the form host:port")) }
        if let host = numericHost(name) { return .success([SocketAddress(host, port: port)]) }
        var found = [clinux_address](repeating: clinux_address(), count: 16)
        var reason: UnsafePointer<CChar>?
        let count = clinux_resolve(name, &found, Int32(found.count), &reason)
        guard count > 0 else {
            return .failure(ResolveError(text, reason.map { String(cString: $0) } ?? "no address"))
        }
        return .success(
            found.prefix(Int(count)).map {
                var address = SocketAddress($0)
                address.port = port
                return address
            })
    }

    /// Numeric host and port, in the format that `init?(_:)` parses.
    public var description: String {
        if case .path(let path) = host { return path.isEmpty ? "unix" : path }
        var text = [CChar](repeating: 0, count: 64)
        var address = system
        guard clinux_print_address(&address, &text, text.count) == 1 else { return "?:\(port)" }
        let host = String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        return address.is_v6 == 1 ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    private static func split(_ text: String) -> (host: String, port: UInt16)? {
        guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]) else {
            return nil
        }
        var host = text[..<colon]
        if host.hasPrefix("[") {
            guard host.hasSuffix("]"), host.contains(":") else { return nil }
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            return nil
        }
        guard !host.utf8.contains(0) else { return nil }
        return (String(host), port)
    }

    private static func numericHost(_ name: String) -> Host? {
        if name.isEmpty { return .v4(0) }
        if name == "localhost" { return .v4(0x7F00_0001) }
        var address = clinux_address()
        guard clinux_parse_address(name, &address) == 1 else { return nil }
        return SocketAddress(address).host
    }

    init(_ system: clinux_address) {
        if system.is_path == 1 {
            let path = withUnsafeBytes(of: system.path) {
                String(decoding: $0.prefix(Int(system.path_length)), as: UTF8.self)
            }
            self.init(.path(path), port: 0)
            return
        }
        let (high, low) = withUnsafeBytes(of: system.bytes) { bytes in
            (
                UInt64(bigEndian: bytes.loadUnaligned(as: UInt64.self)),
                UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: 8, as: UInt64.self))
            )
        }
        // A socket for both families shows its IPv4 peers as ::ffff:a.b.c.d.
        if system.is_v6 == 1, high == 0, low >> 32 == 0xFFFF {
            self.init(.v4(UInt32(truncatingIfNeeded: low)), port: system.port)
            return
        }
        self.init(
            system.is_v6 == 1 ? .v6(high: high, low: low, scope: system.scope) : .v4(UInt32(high >> 32)),
            port: system.port)
    }

    var system: clinux_address {
        var system = clinux_address()
        system.port = port
        switch host {
        case .v4(let address):
            withUnsafeMutableBytes(of: &system.bytes) { $0.storeBytes(of: address.bigEndian, as: UInt32.self) }
        case .v6(let high, let low, let scope):
            system.is_v6 = 1
            system.scope = scope
            withUnsafeMutableBytes(of: &system.bytes) {
                $0.storeBytes(of: high.bigEndian, as: UInt64.self)
                $0.storeBytes(of: low.bigEndian, toByteOffset: 8, as: UInt64.self)
            }
        case .path(let path):
            system.is_path = 1
            let bytes = Array(path.utf8.prefix(Self.pathBytesMax))
            system.path_length = UInt8(bytes.count)
            withUnsafeMutableBytes(of: &system.path) { $0.copyBytes(from: bytes) }
        }
        return system
    }
}

extension SocketAddress {
    /// Looks up all addresses of a host name with the system's resolver: at most 16, in the order in which to try them. Blocks for up to the timeouts
    /// of the name servers.
    public static func lookUp(_ name: String) -> Result<[Host], ResolveError> {
        // `resolve` needs a port; 0 does not affect the lookup.
        switch resolve("\(name):0") {
        case .success(let addresses): .success(addresses.map(\.host))
        case .failure(let failure): .failure(ResolveError(name, failure.reason))
        }
    }
}
