internal import Bytes
internal import CLinux

/// A non-blocking stream socket, TCP or Unix.
public struct Socket: ~Copyable, Sendable {
    private let descriptor: FileDescriptor

    init(owning raw: Int32) { descriptor = FileDescriptor(owning: raw) }

    /// Passes the descriptor's number to `body`.
    public borrowing func withRaw<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try descriptor.withRaw(body)
    }

    /// The descriptor's place among the open files of its process. A new descriptor gets the lowest free one.
    public var place: Int { withRaw { Int($0) & ~Int(CLINUX_SIMULATED_DESCRIPTOR) } }
}

// MARK: Creation

extension Socket {
    /// Listens on the address. With port 0 the kernel chooses a port; see `localAddress`.
    ///
    /// As in Go, `0.0.0.0` and `[::]` both mean every address of IPv4 and IPv6, or of IPv4 alone if the system has no IPv6.
    public static func listen(on address: SocketAddress, backlog: Int32 = 1024) throws(SystemError) -> Socket {
        let subject = address.description
        var bound = address
        if address.isWildcard {
            bound.host = .v6(high: 0, low: 0, scope: 0)
            if (try? make(for: bound)) == nil { bound.host = .v4(0) }
        }
        var system = bound.system
        let socket = try make(for: bound)
        try socket.set(CLINUX_OPTION_REUSE_ADDRESS, 1)
        if system.is_v6 == 1 { try socket.set(CLINUX_OPTION_V6_ONLY, bound.isWildcard ? 0 : 1) }
        try socket.withRaw { (raw) throws(SystemError) in
            _ = try Syscall.perform("bind", on: subject) { clinux_bind(raw, &system) }
            _ = try Syscall.perform("listen", on: subject) { clinux_listen(raw, backlog) }
        }
        return socket
    }

    /// Starts to connect. The socket becomes writable when the attempt has succeeded or failed; `takeError` then returns the result.
    public static func startConnecting(to address: SocketAddress) throws(SystemError) -> Socket {
        let socket = try make(for: address)
        try socket.setNoDelay()
        var system = address.system
        do {
            // An interrupted call is not retried: the attempt continues, and its result is reported as usual.
            try socket.withRaw { (raw) throws(SystemError) in
                if clinux_connect(raw, &system) == 0 { return }
                throw SystemError(.current, call: "connect", subject: address.description)
            }
        } catch {
            guard error.errno == .inProgress || error.errno == .interrupted else { throw error }
        }
        return socket
    }

    /// Returns the next pending connection of a listening socket with its peer's address, or nil.
    public borrowing func accept() throws(SystemError) -> AcceptedSocket? {
        var peer = clinux_address()
        let result = try withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("accept") { clinux_accept(raw, &peer) }
        }
        guard case .done(let raw) = result else { return nil }
        return AcceptedSocket(socket: Socket(owning: Int32(raw)), peer: SocketAddress(peer))
    }

    private static func make(for address: SocketAddress) throws(SystemError) -> Socket {
        var system = address.system
        return Socket(owning: try Syscall.perform("socket", on: address.description) { clinux_socket(&system) })
    }
}

// MARK: Input and output

extension Socket {
    /// Reads the available bytes that fit into the buffer.
    public borrowing func read(into bytes: UnsafeMutableRawBufferPointer) throws(SystemError) -> IOResult {
        try withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("recv") { clinux_receive(raw, bytes.baseAddress, bytes.count) }
        }
    }

    /// Writes as much as fits into the kernel's buffer. If the peer has closed the connection, this throws an error and raises no signal.
    public borrowing func write(_ bytes: UnsafeRawBufferPointer) throws(SystemError) -> IOResult {
        try withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("send") { clinux_send(raw, bytes.baseAddress, bytes.count) }
        }
    }

    /// Signals the end of the output to the peer (shutdown(2)).
    public borrowing func finishWriting() throws(SystemError) {
        _ = try withRaw { (raw) throws(SystemError) in
            try Syscall.perform("shutdown") { clinux_shutdown_writing(raw) }
        }
    }
}

// MARK: State and options

extension Socket {
    /// Returns and clears the pending error of the socket, for example that of a connection attempt.
    public borrowing func takeError() -> Errno? {
        let raw = withRaw { clinux_socket_error($0) }
        return raw == 0 ? nil : Errno(rawValue: raw)
    }

    public borrowing func localAddress() throws(SystemError) -> SocketAddress {
        var address = clinux_address()
        _ = try withRaw { (raw) throws(SystemError) in
            try Syscall.perform("getsockname") { clinux_local_address(raw, &address) }
        }
        return SocketAddress(address)
    }

    public borrowing func peerAddress() throws(SystemError) -> SocketAddress {
        var address = clinux_address()
        _ = try withRaw { (raw) throws(SystemError) in
            try Syscall.perform("getpeername") { clinux_peer_address(raw, &address) }
        }
        return SocketAddress(address)
    }

    /// Disables Nagle's algorithm, so small segments are sent at once. Does nothing for Unix sockets.
    public borrowing func setNoDelay() throws(SystemError) {
        do {
            try set(CLINUX_OPTION_NO_DELAY, 1)
        } catch {
            guard error.errno == .notSupported else { throw error }
        }
    }

    /// Closes the connection if the peer does not acknowledge sent data for this long (TCP_USER_TIMEOUT).
    public borrowing func setUserTimeout(milliseconds: Int32) throws(SystemError) {
        try set(CLINUX_OPTION_USER_TIMEOUT, milliseconds)
    }

    /// Sends TCP keepalive probes after `idleSeconds` without data, then every `intervalSeconds`, up to `count` times.
    public borrowing func setKeepAlive(
        idleSeconds: Int32, intervalSeconds: Int32, count: Int32
    ) throws(SystemError) {
        try set(CLINUX_OPTION_KEEP_ALIVE, 1)
        try set(CLINUX_OPTION_KEEP_ALIVE_IDLE, idleSeconds)
        try set(CLINUX_OPTION_KEEP_ALIVE_INTERVAL, intervalSeconds)
        try set(CLINUX_OPTION_KEEP_ALIVE_COUNT, count)
    }

    private borrowing func set(_ option: Int, _ value: Int32) throws(SystemError) {
        _ = try withRaw { (raw) throws(SystemError) in
            try Syscall.perform("setsockopt") { clinux_set_option(raw, Int32(option), value) }
        }
    }
}

/// An accepted connection and the address of its peer.
@frozen
public struct AcceptedSocket: ~Copyable, Sendable {
    public let socket: Socket
    public let peer: SocketAddress
}
