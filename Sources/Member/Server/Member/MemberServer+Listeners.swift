internal import LinuxSystem
internal import Reactor
internal import ServerConfiguration
internal import TLS

/// Opens the ports for clients and probes.
extension MemberServer {
    func listen(_ endpoint: Endpoint, _ flag: String, allowsPlain: Bool) throws(StartError) -> Listener {
        let address = try endpoint.socketAddress(flag)
        return try MemberServer.listening(at: address, flag) { () throws(SystemError) in
            try loop.listen(on: address, tls: tls(endpoint), allowsPlain: allowsPlain) { [unowned self] connection in
                receive(connection)
            }
        }
    }

    @_optimize(none)
    func listen(_ file: SocketFile, _ flag: String) throws(StartError) -> Listener {
        do throws(SystemError) {
            let address = try SocketFileKeeper.free(file.path)
            let listener = try loop.listen(on: address, tls: file.isSecure ? certificates.clients : nil) {
                [unowned self] connection in receive(connection)
            }
            socketFiles.keep(file.path)
            return listener
        } catch {
            throw StartError("\(flag): \(file): \(error)", code: 1)
        }
    }

    private func tls(_ endpoint: Endpoint) -> TLSContext? { endpoint.isSecure ? certificates.clients : nil }

    @_optimize(none)
    func listenForHTTP(_ endpoint: Endpoint) throws(StartError) -> Listener {
        let flag = "--listen-client-http-urls"
        let address = try endpoint.socketAddress(flag)
        return try MemberServer.listening(at: address, flag) { () throws(SystemError) in
            try loop.listen(on: address, tls: tls(endpoint)) { [unowned self] in receive($0, .http) }
        }
    }

    /// Serves health and metrics on a separate port.
    @_optimize(none)
    func listenForProbes(_ endpoint: Endpoint) throws(StartError) -> Listener {
        let flag = "--listen-metrics-urls"
        let address = try endpoint.socketAddress(flag)
        return try MemberServer.listening(at: address, flag) { () throws(SystemError) in
            try loop.listen(on: address, tls: tls(endpoint)) { [unowned self] connection in
                guard clientConnections.admit(connection.peer) else { return }
                sniff(connection, .probes)
            }
        }
    }
}
