internal import Bytes
public import LinuxSystem
internal import TLS

/// An open connection on its way from one event loop to another. It is closed if no loop adopts it.
///
/// Unchecked, because it has one owner at a time: ``Connection/detach()`` keeps no reference, and ``EventLoop/adopt(_:)`` empties it.
public final class DetachedConnection: @unchecked Sendable {
    public let peer: SocketAddress
    fileprivate var socket: Socket?
    fileprivate var tls: TLSSession?
    fileprivate let limits: ConnectionLimits
    fileprivate let mayBePlain: Bool
    fileprivate let output: OutputQueue
    fileprivate let sealed: OutputQueue

    init(
        _ socket: consuming Socket, peer: SocketAddress, _ limits: ConnectionLimits, tls: TLSSession?, mayBePlain: Bool,
        output: OutputQueue, sealed: OutputQueue
    ) {
        self.socket = consume socket
        self.peer = peer
        self.limits = limits
        self.tls = tls
        self.mayBePlain = mayBePlain
        self.output = output
        self.sealed = sealed
    }
}

extension EventLoop {
    /// Serves a connection of another loop from now on. The caller must set its handler.
    public func adopt(_ detached: DetachedConnection) throws(SystemError) -> Connection {
        guard let socket = detached.socket.take() else { unreachable("a connection is adopted once") }
        return try Connection(
            socket, peer: detached.peer, on: self, detached.limits, tls: detached.tls.take(),
            mayBePlain: detached.mayBePlain, output: detached.output, sealed: detached.sealed)
    }
}
