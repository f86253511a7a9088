internal import HoldfastAPI
internal import LinuxSystem
package import Observability
package import PeerTransport
internal import Reactor
package import ServerConfiguration
package import TLS

/// The TLS contexts of a member for clients and peers: its certificates, and the CAs that it trusts.
package final class Certificates {
    /// For listening; nil if no certificate is given.
    package let clients: TLSContext?
    package let peers: TLSContext?
    /// For dialing peers. Created for the first peer with an https URL.
    private var dialling: TLSContext?
    private let diallingOptions: TLSOptions
    private let log: Logger
    private var expiries: [CertificateExpiry] = []
    /// The last logged state of each of these.
    private var logged: [String: CertificateExpiry.State] = [:]
    private var sharesAuthority = false

    package init(_ settings: ServerSettings, _ log: Logger) throws(StartError) {
        self.log = log
        clients = try Self.context(settings.clientTLS, "clients")
        peers = try Self.context(settings.peerTLS, "peers")
        diallingOptions = settings.peerTLS?.forDialling ?? TLSOptions(.client)
        for context in [clients, peers].compactMap(\.self) {
            if context.options.selfSigned != nil {
                log.info(
                    "using a self-signed certificate: clients must trust this file, or skip verification",
                    ["file": .text(context.ownFile)])
            }
        }
        inspect()
        logExpiries()
    }

    private static func context(_ options: TLSOptions?, _ whom: String) throws(StartError) -> TLSContext? {
        guard let options else { return nil }
        do throws(TLSError) {
            return try TLSContext(options, awaitingRenewal: TLSContext.renewalTimeout)
        } catch {
            throw StartError("cannot use the certificates for \(whom): \(error)", code: 1)
        }
    }

    /// Loads files that have changed. Within a second, the member closes the connections that these would reject.
    package func refresh() {
        for context in [clients, peers, dialling].compactMap(\.self) {
            do throws(TLSError) {
                try context.renewSelfSigned()
                if try context.refresh() {
                    log.info("reloaded TLS certificates for new connections", ["file": .text(context.ownFile)])
                    inspect()
                }
            } catch {
                log.warn(
                    "cannot reload TLS certificates, still using the previous ones", ["because": .text("\(error)")])
            }
        }
        logExpiries()
    }

    package static var now: Int64 { Int64(Clocks.realtime() / 1_000_000_000) }

    /// For `check` and the web page.
    package var problems: [String] {
        let failures = [clients, peers].compactMap { $0?.reloadFailure }.map {
            "the previous files are still in use: \($0)"
        }
        return (expiries.compactMap { $0.problem(at: Self.now) } + failures).map { Advice.tlsPrefix + $0 }
    }

    package func write(_ text: inout MetricsText) {
        // The member replaces a self-signed certificate by itself.
        let watched = expiries.filter { !$0.isSelfSigned }
        guard !watched.isEmpty else { return }
        text.begin(
            "holdfast_certificate_expiry_timestamp_seconds", .gauge,
            "When a certificate or a trusted CA of this member expires, in seconds since the Unix epoch.")
        for expiry in watched {
            text.sample(expiry.ends(at: Self.now), [.init("file", expiry.file), .init("kind", expiry.kind.rawValue)])
        }
    }

    /// Reads the certificates that were just loaded.
    private func inspect() {
        var seen: Set<String> = []
        expiries = [clients, peers, dialling].compactMap(\.self).flatMap(CertificateExpiry.all)
            .filter { seen.insert($0.id).inserted }
        guard let clients, let peers, peers.options.allowedNames == .any else { return }
        let (ofPeers, wasShared) = (peers.fields(\.trusted), sharesAuthority)
        sharesAuthority = clients.fields(\.trusted).contains { ca in
            ofPeers.contains { $0.keyHash == ca.keyHash || ($0.subject == ca.issuer && ca.issuer != ca.subject) }
        }
        guard sharesAuthority, !wasShared else { return }
        log.warn(
            "peers and clients have the same CA, so every client with a certificate can connect as a member: give the peers a CA of their own",
            ["file": .text(peers.options.trustedCAFile ?? "")])
    }

    /// Logs certificates that expire or are not valid yet. Clients and peers reject those, and this member would not
    /// notice otherwise.
    private func logExpiries() {
        for expiry in expiries {
            let state = expiry.state(at: Self.now)
            guard logged.updateValue(state, forKey: expiry.id) ?? .good != state else { continue }
            let file = LogValue.text(expiry.file)
            let days = LogValue.count(Int(max(expiry.ends(at: Self.now) - Self.now, 0) / 86_400))
            switch state {
            case .good: break
            case .begins:
                log.error(
                    "the certificate is not valid yet, and TLS connections fail: check the clock of this machine",
                    ["file": file, "begins_in_seconds": .count(Int(expiry.begins - Self.now))])
            case .endsSoon where expiry.isSelfSigned:
                log.warn(
                    "the self-signed certificate expires soon and is replaced on its last day: clients that trust this file then need the new one",
                    ["file": file, "days": days])
            case .endsSoon: log.warn("the certificate expires soon: replace the file", ["file": file, "days": days])
            case .ended:
                log.error("the certificate has expired, and TLS connections fail: replace the file", ["file": file])
            }
        }
    }

    /// The endpoint at which to dial a peer with this URL; nil if the URL is malformed,
    /// or if TLS is not available. A host name is resolved for each connection.
    package func place(_ url: String) -> PeerEndpoint? {
        guard let endpoint = try? Endpoint.read(url[...], hosts: .anyName) else { return nil }
        let destination = endpoint.destination
        guard endpoint.isSecure else { return PeerEndpoint(destination) }
        do throws(TLSError) {
            return PeerEndpoint(destination, certifiedFor: endpoint.address, by: try contextForDialling())
        } catch {
            log.error("cannot connect to peers with TLS", ["because": .text("\(error)")])
            return nil
        }
    }

    private func contextForDialling() throws(TLSError) -> TLSContext {
        if let dialling { return dialling }
        let made = try TLSContext(diallingOptions)
        dialling = made
        inspect()
        return made
    }
}
