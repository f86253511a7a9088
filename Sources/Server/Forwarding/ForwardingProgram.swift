internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Reactor
internal import ServerConfiguration

/// `etcd gateway start`: one address for the clients of a cluster.
public enum ForwardingProgram {
    /// Runs until it is stopped. Returns the exit code of the process, as ``ServeProgram`` does.
    public static func run(arguments: [String]) -> Int32 {
        switch ForwardingSettings.read(arguments) {
        case .usage:
            Terminal.write(ForwardingSettings.usage, to: .output)
            return 0
        case .rejected(let error):
            Terminal.write("holdfast gateway: \(error)\n", to: .error)
            return 2
        case .run(let settings):
            do throws(StartError) {
                try serve(settings)
                return 0
            } catch {
                Terminal.write("holdfast gateway: \(error.message)\n", to: .error)
                return error.code
            }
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
            let forwarder = Forwarder(
                endpoints, avoidedFor: .milliseconds(settings.retryMilliseconds), on: loop, log: log)
            let place = try forwarder.listen(on: address)
            log.info(
                "ready to proxy client requests",
                ["listen": .text(place.description), "endpoints": .text(endpoints.joined(separator: ","))])
            try loop.run()
            loop.closeAll()
            withExtendedLifetime(forwarder) {}
        } catch {
            throw StartError("--listen-addr: \(error)", code: 1)
        }
    }

    private static func listenAddress(
        _ settings: ForwardingSettings, _ endpoints: [String]
    ) throws(StartError) -> SocketAddress {
        let text = settings.listenAddress
        guard case .success(let addresses) = SocketAddress.resolve(text.hasPrefix(":") ? "0.0.0.0\(text)" : text),
            let address = addresses.first
        else {
            throw StartError(
                "--listen-addr: \(SettingsText.quoted(text)) is not an address of the form host:port", code: 1)
        }
        for endpoint in endpoints {
            guard case .success(let places) = SocketAddress.resolve(endpoint), places.contains(address) else {
                continue
            }
            throw StartError("--endpoints: \(endpoint) is the address on which the gateway itself listens", code: 1)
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
        case .failure(let failure): throw StartError("--discovery-srv: \(failure)", code: 1)
        }
    }
}
