internal import Determinism
internal import LinuxSystem
internal import Reactor

/// All connections of a ``Line``. Use it only on the line's thread.
final class Exchange {
    let loop: EventLoop
    private let server: SocketAddress
    private var listener: Listener?
    private var proxiedConnections: [ObjectIdentifier: ProxiedConnection] = [:]
    private(set) var address: SocketAddress

    var delay = Duration.zero
    var plan: (fault: CallFault, call: Int)?
    private(set) var calls = 0
    /// The number of pings that clients sent while no call was open.
    var idlePings = 0

    init(_ loop: EventLoop, to server: SocketAddress) throws(SystemError) {
        self.loop = loop
        self.server = server
        address = server
        let listener = try loop.listen(on: .loopback(port: 0)) { [unowned self] in accept($0) }
        address = listener.address
        self.listener = listener
    }

    func run() {
        _ = try? loop.run()
        loop.closeAll()
        // Delivers the close events to the handlers.
        _ = try? loop.turn(waitingAtMost: .zero)
    }

    func stop() { loop.stop() }

    func resetStreams(_ code: UInt32) { for proxied in Array(proxiedConnections.values) { proxied.resetStreams(code) } }

    func cut() { for proxied in Array(proxiedConnections.values) { proxied.cut() } }

    func silence() { for proxied in proxiedConnections.values { proxied.hasLostResponse = true } }

    private func accept(_ client: Connection) {
        let proxied = ProxiedConnection(from: client, in: self)
        proxiedConnections[ObjectIdentifier(proxied)] = proxied
        loop.connect(to: server, within: .seconds(60)) { outcome in
            guard case .connected(let server) = outcome else { return proxied.cut() }
            proxied.reach(server)
        }
    }

    func ended(_ proxied: ProxiedConnection) { proxiedConnections[ObjectIdentifier(proxied)] = nil }

    /// Returns the fault that is planned for the call that starts now.
    func nextFault() -> CallFault? {
        calls += 1
        return plan.flatMap { $0.call == calls ? $0.fault : nil }
    }
}
