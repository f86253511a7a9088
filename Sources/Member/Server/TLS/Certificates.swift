internal import LinuxSystem
internal import Observability
internal import PeerTransport
internal import Reactor
internal import ServerConfiguration
internal import TLS

/// The TLS contexts of a member for clients and peers: its certificates, and the CAs that it trusts.
final class Certificates {
    /// For listening; nil if no certificate is given.
    let clients: TLSContext?
    let peers: TLSContext?
    /// For dialing peers. Created for the first peer with an https URL.
    private var dialling: TLSContext?
    private let diallingOptions: TLSOptions
    private let log: Logger
    /// The last logged validity of each certificate, by its file.
    private var validities: [String: CertificateValidity] = [:]

    @_optimize(none)
    init(_ settings: ServerSettings, _ log: Logger) throws(StartError) {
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
            checkValidity(of: context)
        }
    }

    private static func context(_ options: TLSOptions?, _ whom: String) throws(StartError) -> TLSContext? {
        guard let options else { return nil }
        do throws(TLSError) {
            return try TLSContext(options)
        } catch {
            throw StartError("cannot use the certificates for \(whom): \(error)", code: 1)
        }
    }

    /// Loads files that have changed. Existing connections are kept.
    @_optimize(none)
    func refresh() {
        for context in [clients, peers, dialling].compactMap(\.self) {
            do throws(TLSError) {
                try context.renewSelfSigned()
                if try context.refresh() {
                    log.info("reloaded TLS certificates for new connections", ["file": .text(context.ownFile)])
                }
            } catch {
                log.warn(
                    "cannot reload TLS certificates, still using the previous ones", ["because": .text("\(error)")])
            }
        }
        for context in [clients, peers].compactMap(\.self) { checkValidity(of: context) }
    }

    /// Clients and peers reject a certificate before it begins and after it ends, and this member does not notice that.
    @_optimize(none)
    private func checkValidity(of context: TLSContext) {
        guard let (begins, ends) = context.validity else { return }
        let validity = CertificateValidity(begins: begins, ends: ends)
        guard validities.updateValue(validity, forKey: context.ownFile) ?? .good != validity else { return }
        let file: LogValue = .text(context.ownFile)
        switch validity {
        case .good: break
        case .begins:
            log.error(
                "the certificate is not valid yet, and TLS connections fail: check the clock of this machine",
                ["file": file, "begins_in_seconds": .count(Int(begins))])
        case .endsSoon where context.options.selfSigned != nil:
            log.warn(
                "the self-signed certificate expires soon and is replaced on its last day: clients that trust this file then need the new one",
                ["file": file, "days": .count(Int(ends / 86_400))])
        case .endsSoon:
            log.warn(
                "the certificate expires soon: replace the file", ["file": file, "days": .count(Int(ends / 86_400))])
        case .ended:
            log.error("the certificate has expired, and TLS connections fail: replace the file", ["file": file])
        }
    }

    /// The endpoint at which to dial a peer with this URL; nil if the URL is malformed,
    /// or if TLS is not available. A host name is resolved for each connection.
    @_optimize(none)
    func place(_ url: String) -> PeerEndpoint? {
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
        return made
    }
}

/// Whether a certificate is valid now, and for how long.
private enum CertificateValidity {
    case good, begins, endsSoon, ended

    /// - Parameters: seconds from now.
    init(begins: Int64, ends: Int64) {
        self = begins > 0 ? .begins : ends <= 0 ? .ended : ends < 14 * 86_400 ? .endsSoon : .good
    }
}
