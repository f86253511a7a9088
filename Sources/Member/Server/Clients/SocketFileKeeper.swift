internal import LinuxSystem

/// Manages the files of Unix sockets: replaces one that a killed member has left behind, and never removes one that is in use.
struct SocketFileKeeper {
    private var paths: [String] = []

    /// The address to listen on, after removing an unused socket file.
    static func free(_ path: String) throws(SystemError) -> SocketAddress {
        guard let address = SocketAddress(path: path) else {
            throw SystemError(.invalidArgument, call: "bind", subject: path)
        }
        let (parent, name) = split(path)
        let directory = try Directory.open(parent)
        guard let item = try directory.items().first(where: { $0.name == name }) else { return address }
        guard item.kind == .other else { throw SystemError(.exists, call: "bind", subject: path) }
        guard try !isServed(address) else { throw SystemError(.addressInUse, call: "bind", subject: path) }
        try directory.remove(name)
        return address
    }

    mutating func keep(_ path: String) { paths.append(path) }

    /// Removes the files of sockets that this member listened on.
    mutating func removeAll() {
        for path in paths {
            let (parent, name) = Self.split(path)
            try? Directory.open(parent).remove(name)
        }
        paths = []
    }

    private static func isServed(_ address: SocketAddress) throws(SystemError) -> Bool {
        do throws(SystemError) {
            _ = try Socket.startConnecting(to: address)
            return true
        } catch {
            // A listener whose queue is full gives `wouldBlock`.
            guard error.errno == .connectionRefused || error.errno == .wouldBlock else { throw error }
            return error.errno == .wouldBlock
        }
    }

    private static func split(_ path: String) -> (parent: String, name: String) {
        guard let slash = path.lastIndex(of: "/") else { return (".", path) }
        return (slash == path.startIndex ? "/" : String(path[..<slash]), String(path[path.index(after: slash)...]))
    }
}
