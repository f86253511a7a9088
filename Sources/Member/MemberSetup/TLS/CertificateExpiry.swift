internal import Observability
internal import TLS

/// When the certificates of one file that a member uses stop working.
package struct CertificateExpiry {
    enum Kind: String { case own = "certificate", trusted = "ca" }
    enum State { case good, begins, endsSoon, ended }

    package static let warningSeconds: Int64 = 14 * 86_400

    let file: String
    let kind: Kind
    let isSelfSigned: Bool
    private let certificates: [CertificateFields]
    /// The CAs that have signed the member's own chain.
    private let ownIssuers: [String]

    static func all(of context: TLSContext) -> [CertificateExpiry] {
        let (own, options) = (context.fields(\.own), context.options)
        let files: [(String, Kind, [CertificateFields])] = [
            (context.ownFile, .own, own), (options.trustedCAFile ?? "", .trusted, context.fields(\.trusted)),
        ]
        return files.filter { !$0.2.isEmpty }.map { file, kind, certificates in
            CertificateExpiry(
                file: file, kind: kind, isSelfSigned: kind == .own && options.selfSigned != nil,
                certificates: certificates, ownIssuers: own.map(\.issuer))
        }
    }

    /// Clients and peers may use the same file.
    var id: String { "\(kind.rawValue) \(file)" }

    var begins: Int64 { kind == .own ? certificates.first?.begins ?? 0 : 0 }

    /// The first expiry that matters, in seconds since 1970. Among CAs with the same key, the newest counts. Bundles
    /// often have CAs that expired long ago and are not in use, so those count only if they have signed the member's
    /// certificate, or no other is left.
    func ends(at now: Int64) -> Int64 {
        guard kind == .trusted else { return certificates.map(\.ends).min() ?? 0 }
        let byName = Dictionary(certificates.map { ($0.subject, $0.ends) }, uniquingKeysWith: max)
        let byKey = Dictionary(certificates.map { ($0.keyHash, $0.ends) }, uniquingKeysWith: max)
        let ends = byKey.values.filter { $0 > now - Self.warningSeconds } + ownIssuers.compactMap { byName[$0] }
        return ends.min() ?? byName.values.max() ?? 0
    }

    func state(at now: Int64) -> State {
        let left = ends(at: now) - now
        return begins > now ? .begins : left <= 0 ? .ended : left < Self.warningSeconds ? .endsSoon : .good
    }

    /// What the operator has to do; nil if nothing.
    func problem(at now: Int64) -> String? {
        let subject = kind == .own ? "the certificate \(file)" : "a CA in \(file)"
        let day = Timestamp(millisecondsSince1970: ends(at: now) * 1_000).text.prefix(10)
        return switch state(at: now) {
        case .good: nil
        case .begins: "\(subject) is not valid yet. Check the clock of the member's machine."
        case .endsSoon: isSelfSigned ? nil : "\(subject) expires on \(day). Replace the file; that needs no restart."
        case .ended: "\(subject) has expired on \(day). Replace the file; that needs no restart."
        }
    }
}

extension TLSContext {
    /// The certificates of one of its files.
    func fields(_ file: (Loaded) -> CredentialText?) -> [CertificateFields] {
        file(loaded).flatMap { try? CertificateFields.all(in: $0) } ?? []
    }
}
