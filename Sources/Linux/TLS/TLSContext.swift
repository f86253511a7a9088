internal import COpenSSL
internal import LinuxSystem

/// The certificate, key and trusted CAs of one side, loaded from files and shared by its connections. Use it on one thread only.
public final class TLSContext {
    public let options: TLSOptions
    private(set) var raw: OpaquePointer { didSet { (version, verdicts) = (version + 1, [:]) } }
    /// Counts the loads of the files.
    private(set) var version = 0
    /// Caches whether the loaded version accepts the chains of earlier connections. Many connections have the same
    /// chain.
    private var verdicts: [String: Bool] = [:]
    /// Identifies the loaded versions of the files.
    private var stamps: [FileStamp]
    /// When a certificate that was not valid yet is loaded again, in nanoseconds since 1970.
    private var retryAt = UInt64.max
    package private(set) var loaded: Loaded
    /// Why the present files are not in use; nil if they are.
    package private(set) var reloadFailure: String?

    /// The certificates that are in use. Their files may have changed since, or have been pipes.
    package struct Loaded {
        package var own: CredentialText?
        package var trusted: CredentialText?
        fileprivate var key: CredentialText?
    }

    /// How long a program that starts should wait for the second file of a renewal.
    public static let renewalTimeout = Duration.seconds(2)

    /// - Parameter timeout: a renewal replaces the key and the certificate one after the other. If they do not match,
    ///   the thread blocks for at most this time until the files change, and loads them again.
    /// - Throws: ``TLSError`` with the file that is missing or invalid; also if the system has no OpenSSL.
    public init(_ options: TLSOptions, awaitingRenewal timeout: Duration = .zero) throws(TLSError) {
        try TLSError.requireLibrary()
        self.options = options
        try options.selfSigned?.makeIfMissing()
        (stamps, (raw, loaded)) = try Self.load(options, awaitingRenewal: timeout)
    }

    deinit { copenssl_context_free(raw) }

    /// Loads the files again if they have changed, and returns whether they have. New connections and
    /// ``PeerCertificate/isStillTrusted()`` use the new files. If those are invalid, the old ones stay in use.
    public func refresh() throws(TLSError) -> Bool {
        // A missing file is reported by the attempt to load it.
        let found = options.files.compactMap { try? FileStamp(of: $0) }
        guard found != stamps || Clocks.realtime() >= retryAt else { return false }
        // Stored before loading, so that invalid files are reported only once.
        (stamps, retryAt, reloadFailure) = (found, .max, nil)
        do throws(TLSError) {
            try reload()
            return true
        } catch {
            reloadFailure = "\(error)"
            // A revocation or the removal of a CA must not wait for the other files.
            var own = loaded
            own.trusted = nil
            if let made = (try? Self.make(options, keeping: own)) ?? (try? Self.make(options, keeping: loaded)) {
                copenssl_context_free(raw)
                (raw, loaded) = made
            }
            throw error
        }
    }

    private func reload() throws(TLSError) {
        let made = try Self.make(options)
        if let old = validity, old.begins <= 0, old.ends > 0, let new = Self.validity(of: made.0),
            new.begins > 0 || new.ends < 0
        {
            copenssl_context_free(made.0)
            if new.begins > 0 {
                retryAt = Clocks.realtime() + UInt64(min(new.begins, old.ends, 86_400)) * 1_000_000_000
            }
            throw TLSError("\(ownFile): the certificate \(new.ends < 0 ? "has expired" : "is not valid yet")")
        }
        copenssl_context_free(raw)
        (raw, loaded) = made
    }

    /// The file with this side's certificate; empty without one.
    public var ownFile: String { options.selfSigned?.certificateFile ?? options.certificateFile ?? "" }

    /// The seconds until this side's certificate becomes valid and until it expires; negative for times in the past. Nil without a certificate.
    public var validity: (begins: Int64, ends: Int64)? { Self.validity(of: raw) }

    private static func validity(of raw: OpaquePointer) -> (begins: Int64, ends: Int64)? {
        var (begins, ends) = (Int64(0), Int64(0))
        return copenssl_context_validity(raw, &begins, &ends) == 1 ? (begins, ends) : nil
    }

    /// Replaces a self-signed certificate that expires within a day. The next ``refresh()`` loads the new one.
    public func renewSelfSigned() throws(TLSError) {
        guard let selfSigned = options.selfSigned, let ends = validity?.ends, ends < 86_400 else { return }
        try selfSigned.make()
    }

    /// Creates the session of an accepted connection.
    public func accept() -> TLSSession { TLSSession(self, .server, to: nil) }

    /// Creates the session of a connection to a server. The server's certificate must be valid for this host name or IP address.
    public func connect(to name: String) -> TLSSession {
        TLSSession(self, .client, to: name, skipsCertificateVerification: options.skipsCertificateVerification)
    }

    func accepts(_ chain: String) -> Bool {
        let verdict = verdicts[chain] ?? (!options.verifiesPeer || copenssl_context_accepts(raw, chain) == 1)
        verdicts[chain] = verdict
        return verdict
    }

    // MARK: Loading

    private static func load(_ options: TLSOptions, awaitingRenewal timeout: Duration) throws(TLSError) -> (
        [FileStamp], (OpaquePointer, Loaded)
    ) {
        let pause = Duration.milliseconds(10)
        var (found, left) = (try stamps(of: options.files), timeout)
        while true {
            do throws(TLSError) { return (found, try make(options)) } catch {
                let tried = found
                // A pipe cannot be read again.
                repeat {
                    guard error.isOtherKey, left > .zero else { throw error }
                    Clocks.sleep(pause)
                    (found, left) = (try stamps(of: options.files), left - pause)
                } while found == tried || found.contains(where: \.isEmpty)
            }
        }
    }

    private static func stamps(of files: [String]) throws(TLSError) -> [FileStamp] {
        var stamps: [FileStamp] = []
        for file in files {
            do throws(SystemError) {
                stamps.append(try FileStamp(of: file))
            } catch {
                throw TLSError("\(error)")
            }
        }
        return stamps
    }

    private static func make(_ options: TLSOptions, keeping kept: Loaded? = nil) throws(TLSError) -> (
        OpaquePointer, Loaded
    ) {
        var (lowest, highest) = (options.versions.lowerBound.rawValue, options.versions.upperBound.rawValue)
        if !options.cipherSuites.isEmpty, try openSSLNames(of: options.cipherSuites).isEmpty {
            lowest = TLSOptions.Version.tls13.rawValue
            guard lowest <= highest else { throw TLSError("none of the cipher suites can be offered with TLS 1.2") }
        }
        guard let raw = copenssl_context_new(options.role == .server ? 1 : 0, Int32(lowest), Int32(highest)) else {
            throw .last()
        }
        if !options.offersHTTP2 { copenssl_context_offer_nothing(raw) }
        do throws(TLSError) {
            return (raw, try fill(raw, options, keeping: kept))
        } catch {
            copenssl_context_free(raw)
            throw error
        }
    }

    private static func fill(_ raw: OpaquePointer, _ options: TLSOptions, keeping kept: Loaded?) throws(TLSError)
        -> Loaded
    {
        var loaded = Loaded()
        if let certificate = options.selfSigned?.certificateFile ?? options.certificateFile {
            let keyFile = options.selfSigned?.keyFile ?? options.keyFile ?? certificate
            let chain = if let own = kept?.own { own } else { try CredentialText(certificate, .certificates) }
            let secret = if let key = kept?.key { key } else { try CredentialText(keyFile, .key) }
            try identify(raw, chain, secret)
            (loaded.own, loaded.key) = (chain, secret)
        } else if options.role == .server {
            throw TLSError("a TLS server requires a certificate")
        }
        let suites = try openSSLNames(of: options.cipherSuites)
        guard suites.isEmpty || copenssl_context_choose(raw, suites.joined(separator: ":")) == 1 else { throw .last() }
        guard options.verifiesPeer else { return loaded }
        if let file = options.trustedCAFile {
            let authorities =
                if let trusted = kept?.trusted { trusted } else { try CredentialText(file, .certificates) }
            loaded.trusted = authorities
            // As in OpenSSL's own CA files, revocation lists may follow the certificates.
            let (bytes, lists) = (authorities.bytes, authorities.revocationsOfLines)
            guard copenssl_context_trust(raw, bytes, bytes.count) == 1,
                !authorities.hasRevocations || copenssl_context_revoke(raw, bytes, bytes.count) == 1,
                lists.isEmpty || copenssl_context_revoke(raw, lists, lists.count) == 1
            else { throw TLSError("\(file): \(TLSError.last())") }
        } else if copenssl_context_trust(raw, nil, 0) != 1 {
            throw TLSError("cannot load the system's CA certificates: \(TLSError.last())")
        }
        copenssl_context_require_certificate(raw)
        try restrict(raw, options)
        return loaded
    }

    private static func identify(_ raw: OpaquePointer, _ chain: CredentialText, _ secret: CredentialText)
        throws(TLSError)
    {
        let (certificate, key) = (chain.path, secret.path)
        switch copenssl_context_identify(raw, chain.bytes, chain.bytes.count, secret.bytes, secret.bytes.count) {
        case 1: return
        case Int32(COPENSSL_OTHER_KEY):
            var error = TLSError(
                "the key \(key) does not belong to the first certificate of \(certificate): the file must begin with the member's own certificate, before those of its CAs"
            )
            error.isOtherKey = true
            throw error
        case Int32(COPENSSL_BAD_KEY): throw TLSError("\(key): \(TLSError.last())")
        default: throw TLSError("\(certificate): \(TLSError.last())")
        }
    }

    /// Applies the revocation lists and the allowed names, which reject some certificates from trusted CAs.
    private static func restrict(_ raw: OpaquePointer, _ options: TLSOptions) throws(TLSError) {
        if let file = options.revocationsFile {
            let lists = try CredentialText(file, .revocations)
            guard copenssl_context_revoke(raw, lists.bytes, lists.bytes.count) == 1 else {
                throw TLSError("\(file): \(TLSError.last())")
            }
        }
        let (names, areHosts): ([String], Int32) =
            switch options.allowedNames {
            case .any: ([], 0)
            case .commonNames(let names): (names, 0)
            case .hosts(let names): (names.map(\.withoutLastDot), 1)
            }
        guard !names.isEmpty else { return }
        let text: [CChar] = names.flatMap { (name: String) -> [CChar] in name.utf8.map(CChar.init(bitPattern:)) + [0] }
        guard copenssl_context_allow(raw, text, text.count, areHosts) == 1 else {
            throw TLSError("cannot set the allowed names")
        }
    }

    private static func openSSLNames(of suites: [String]) throws(TLSError) -> [String] {
        var names: [String] = []
        for suite in suites where !TLSOptions.isRetired(suite) {
            // Go, and therefore etcd, omits the suffix `_SHA256` of some names.
            guard let name = copenssl_suite(suite) ?? copenssl_suite(suite + "_SHA256") else {
                throw TLSError("unknown cipher suite \(suite)")
            }
            // The suites of TLS 1.3 keep their names, and are always on.
            if case let name = String(cString: name), !name.hasPrefix("TLS_") { names.append(name) }
        }
        return names
    }
}
