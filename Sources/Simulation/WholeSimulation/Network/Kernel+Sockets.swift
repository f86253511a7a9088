internal import CLinux
internal import LinuxSystem
internal import Simulation

/// The system calls for sockets and host names. There is only IPv4.
extension Kernel {
    /// Nil for other calls.
    func carryOutOnSocket(
        _ call: clinux_call, _ a: Int, _ b: Int, _ c: Int, _ d: Int, in process: SimulatedProcess
    ) throws(CallFailure) -> Int? {
        func socket() throws(CallFailure) -> SimulatedSocket { try find(a) }
        switch call {
        case .CLINUX_CALL_SOCKET:
            _ = try Self.address(at: a)
            return descriptors.add(SimulatedSocket(of: process))
        case .CLINUX_CALL_BIND:
            let port = try Self.address(at: b).port
            guard process.machine.listeners[port] == nil else { throw CallFailure(.addressInUse) }
            try socket().local.port = port == 0 ? process.machine.newPort() : port
        case .CLINUX_CALL_LISTEN: try socket().listen()
        case .CLINUX_CALL_CONNECT:
            let address = try Self.address(at: b)
            guard let target = machine(at: address.host, from: process.machine) else {
                throw CallFailure(.hostUnreachable)
            }
            try socket().connect(to: address, on: target)
            throw CallFailure(.inProgress)
        case .CLINUX_CALL_ACCEPT:
            let listener = try socket()
            guard !listener.backlog.isEmpty else { throw CallFailure(.wouldBlock) }
            let accepted = listener.backlog.removeFirst()
            Self.store(accepted.remote, asAddressAt: b)
            return descriptors.add(accepted)
        case .CLINUX_CALL_LOCAL_ADDRESS: Self.store(try socket().local, asAddressAt: b)
        case .CLINUX_CALL_PEER_ADDRESS: Self.store(try socket().remote, asAddressAt: b)
        case .CLINUX_CALL_SET_OPTION: try set(b, to: c, of: socket())
        case .CLINUX_CALL_SOCKET_ERROR: return Int(try socket().error.take()?.rawValue ?? 0)
        case .CLINUX_CALL_RECEIVE: return try socket().receive(into: Self.buffer(b, c))
        case .CLINUX_CALL_SEND: return try socket().send(UnsafeRawBufferPointer(Self.buffer(b, c)))
        case .CLINUX_CALL_SHUTDOWN: try socket().finishOutput()
        case .CLINUX_CALL_RESOLVE:
            let name = Self.text(at: a)
            let found = (names[name]?() ?? machines.filter { $0.name == name }.prefix(1).map { $0 }).prefix(c)
            guard !found.isEmpty else {
                Self.store(("Name or service not known" as StaticString).utf8Start, at: d)
                throw CallFailure(.noSuchFile)
            }
            for (place, machine) in found.enumerated() {
                let address = SimulatedSocket.Address(host: machine.address, port: 0)
                Self.store(address, asAddressAt: b + place * MemoryLayout<clinux_address>.stride)
            }
            return found.count
        default: return nil
        }
        return 0
    }

    private func machine(at host: UInt32, from origin: Machine) -> Machine? {
        guard host >> 24 != 127 else { return origin }
        guard let targets = balancers[host] else { return machines.first { $0.address == host } }
        origin.balancedConnections += 1
        return targets[(origin.node.position + origin.balancedConnections) % targets.count]
    }

    private func set(_ option: Int, to value: Int, of socket: SimulatedSocket) {
        switch option {
        case CLINUX_OPTION_USER_TIMEOUT where value > 0: socket.userTimeout = .milliseconds(value)
        case CLINUX_OPTION_KEEP_ALIVE_IDLE:
            socket.keepAlive.idle = .seconds(value)
            socket.probe()
        case CLINUX_OPTION_KEEP_ALIVE_INTERVAL: socket.keepAlive.interval = .seconds(value)
        case CLINUX_OPTION_KEEP_ALIVE_COUNT: socket.keepAlive.count = value
        default: break
        }
    }

    private static func address(at pointer: Int) throws(CallFailure) -> SimulatedSocket.Address {
        guard let address = UnsafePointer<clinux_address>(bitPattern: pointer)?.pointee, address.is_v6 == 0,
            address.is_path == 0
        else { throw CallFailure(.notSupported) }
        let host = withUnsafeBytes(of: address.bytes) { UInt32(bigEndian: $0.loadUnaligned(as: UInt32.self)) }
        return SimulatedSocket.Address(host: host, port: address.port)
    }

    private static func store(_ address: SimulatedSocket.Address, asAddressAt pointer: Int) {
        var system = clinux_address()
        system.port = address.port
        withUnsafeMutableBytes(of: &system.bytes) { $0.storeBytes(of: address.host.bigEndian, as: UInt32.self) }
        store(system, at: pointer)
    }
}
