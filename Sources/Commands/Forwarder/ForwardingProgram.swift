internal import Arguments
internal import Bytes
internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Reactor

/// `etcd gateway start`: one address for the clients of a cluster.
public enum ForwardingProgram {
    public static var usage: String { ForwardingSettings.usage }

    /// Why the gateway cannot run.
    private struct StartError: Error {
        var message: String

        init(_ message: String) { self.message = message }
    }

    /// Runs until it is stopped. Returns the exit code: 0 after a requested stop, 1 after a failure, 2 for an invalid command line.
    ///
    /// - Parameter arguments: those after `gateway`.
    public static func run(arguments: [String]) -> Int32 {
        let settings: ForwardingSettings?
        do throws(UsageError) {
            settings = try ForwardingSettings.read(arguments)
        } catch {
            Terminal.write("holdfast gateway: \(error)\n", to: .error)
            return 2
        }
        do throws(StartError) {
            if let settings { try serve(settings) } else { Terminal.write(usage, to: .output) }
            return 0
        } catch {
            Terminal.write("holdfast gateway: \(error.message.printable)\n", to: .error)
            return 1
        }
    }

    /// Only parses the arguments, for the fuzz targets. Returns the error, if there is one.
    package static func problem(on arguments: [String]) -> String? {
        do throws(UsageError) {
            _ = try ForwardingSettings.read(arguments)
            return nil
        } catch {
            return error.description
        }
    }

    private static func serve(_ settings: ForwardingSettings) throws(StartError) {
        Signal.ignoreBrokenPipe()
        _ = try? ThisProcess.raiseDescriptorLimit()
        let log = Logger(
            component: "gateway", now: { Int64(clamping: Clocks.realtime() / 1_000_000) },
            sink: { line in _ = line.withUnsafeBytes { Terminal.write($0, to: .error) } })
        let endpoints = try endpoints(settings)
        let address = try listenAddress(settings, endpoints)
        do throws(SystemError) {
            let loop = try EventLoop(log: { log.warn("event loop error", ["what": .text($0)]) })
            try loop.onSignals([.terminate, .interrupt]) { [unowned loop] _ in loop.stop() }
            let proxy = TCPProxy(endpoints, avoidedFor: settings.retryDelay, on: loop, log: log)
            let place = try proxy.listen(on: address)
            proxy.beginProbes()
            log.info(
                "ready to proxy client requests",
                ["listen": .text(place.description), "endpoints": .text(endpoints.joined(separator: ","))])
            try loop.run()
            loop.closeAll()
            withExtendedLifetime(proxy) {}
        } catch {
            throw StartError(error.call == "bind" ? "--listen-addr: \(error)" : "\(error)")
        }
    }

    private static func listenAddress(
        _ settings: ForwardingSettings, _ endpoints: [String]
    ) throws(StartError) -> SocketAddress {
        let text = settings.listenAddress
        let address: SocketAddress
        switch SocketAddress.resolve(text) {
        case .success(let addresses): address = addresses[0]
        case .failure(let failure): throw StartError("--listen-addr: \(failure)")
        }
        // A wildcard includes the loopback addresses.
        let loopback =
            address.isWildcard ? ["127.0.0.1", "[::1]"].compactMap { SocketAddress("\($0):\(address.port)") } : []
        for endpoint in endpoints {
            guard case .success(let places) = SocketAddress.resolve(endpoint),
                places.contains(where: ([address] + loopback).contains)
            else { continue }
            throw StartError("--endpoints: \(endpoint) is the address on which the gateway itself listens")
        }
        return address
    }

    /// The members in DNS if a domain is given, otherwise those of the flag, as in etcd.
    private static func endpoints(_ settings: ForwardingSettings) throws(StartError) -> [String] {
        guard !settings.discoveryDomain.isEmpty else { return settings.endpoints }
        switch ServiceRecord.clientURLs(
            in: settings.discoveryDomain, service: settings.discoveryService,
            acceptsInsecure: settings.takesInsecureRecords)
        {
        case .success(let urls):
            let places = urls.map { ForwardingSettings.place(of: $0) }.filter { Destination($0) != nil }
            return Array(places.prefix(ForwardingSettings.endpointsMax))
        case .failure(let failure): throw StartError("--discovery-srv: \(failure)")
        }
    }
}
