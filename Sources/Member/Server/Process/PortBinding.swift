internal import LinuxSystem
internal import PeerTransport
internal import ServerConfiguration

/// Opens a port of a member.
enum PortBinding {
    /// How often, and at what interval, to retry binding a port that a process killed just before still holds.
    private static let bindTries = 20
    private static let bindPause: Duration = .milliseconds(50)

    static func listening<Result>(
        at address: SocketAddress, _ flag: String, _ listen: () throws(SystemError) -> Result
    ) throws(StartError) -> Result {
        var tries = 1
        while true {
            do throws(SystemError) {
                return try listen()
            } catch {
                guard error.errno == .addressInUse else { throw StartError("\(flag): \(error)", code: 1) }
                guard tries < bindTries else {
                    throw StartError("\(flag): \(address) is in use by another process", code: 1)
                }
            }
            tries += 1
            Clocks.sleep(bindPause)
        }
    }
}

extension MemberProcess {
    func listenForPeers(with links: PeerLinks) throws(StartError) {
        for endpoint in settings.listenPeerURLs {
            let address = try endpoint.socketAddress("--listen-peer-urls")
            _ = try PortBinding.listening(at: address, "--listen-peer-urls") { () throws(SystemError) in
                try links.listen(on: address, tls: endpoint.isSecure ? certificates.peers : nil)
            }
        }
    }
}

extension Endpoint {
    func socketAddress(_ flag: String) throws(StartError) -> SocketAddress {
        switch SocketAddress.resolve(place) {
        case .success(let addresses):
            guard let first = addresses.first else {
                throw StartError("\(flag): the host of \(self) has no IP address; check its DNS record", code: 1)
            }
            return first
        case .failure(let failure): throw StartError("\(flag): \(failure)", code: 1)
        }
    }
}
