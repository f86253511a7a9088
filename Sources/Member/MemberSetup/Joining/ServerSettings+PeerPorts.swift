package import ServerConfiguration
internal import TLS

extension ServerSettings {
    /// Throws if other machines could connect as members without the certificate that the peers' CA asks for.
    ///
    /// A cluster that changes to TLS one member at a time needs both kinds of URL, until it has recorded `https` for this member.
    ///
    /// - Parameter urls: the peer URLs that the cluster has recorded for this member.
    package func checkPeerPorts(knownAt urls: [String]) throws(StartError) {
        guard peerTLS?.trustedCAFile != nil, !urls.contains(where: { $0.hasPrefix("http://") }),
            let open = listenPeerURLs.first(where: { !$0.isSecure && !$0.isLoopback })
        else { return }
        throw StartError(
            "--peer-trusted-ca-file: would have no effect on \(open), which other machines can reach without a certificate; in --listen-peer-urls, change that URL to https or to a loopback address",
            code: 2)
    }
}
