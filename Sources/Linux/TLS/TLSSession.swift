internal import Bytes
internal import COpenSSL

/// The TLS protocol of one connection. It owns no socket: the caller transfers the bytes.
///
///     greeting ─► established ─► finished
///         └───────────┴── failure
///
/// Input: pass received bytes to ``receive(_:)``, then get the plain text from ``read(into:)``. Output: pass plain text to ``seal(_:)``, then send
/// the bytes from ``takeOutput(into:)``. ``receive(_:)`` and ``read(into:)`` can produce output too.
public final class TLSSession {
    private let raw: OpaquePointer
    /// The host name or IP address that the peer's certificate must be valid for; nil for any.
    private let name: String?
    /// Whether the handshake has finished, including the verification of certificates.
    public private(set) var isEstablished = false
    /// Whether the peer has signalled the end of its output.
    public private(set) var hasPeerFinished = false
    /// Nil without one, and until the handshake has finished.
    public private(set) var peerCertificate: PeerCertificate?
    private let origin: (context: TLSContext, version: Int)
    private var hasFailed = false

    init(
        _ context: TLSContext, _ role: TLSOptions.Role, to name: String?, skipsCertificateVerification: Bool = false
    ) {
        origin = (context, context.version)
        let name = name?.withoutLastDot
        // Server name indication allows no IP addresses (RFC 6066 §3).
        let requested = name.flatMap { $0.isNumericAddress ? nil : $0 }
        guard let raw = copenssl_session_new(context.raw, role == .server ? 1 : 0, requested) else {
            unreachable("there is memory for a session")
        }
        self.raw = raw
        self.name = skipsCertificateVerification ? nil : name
        // The client starts the handshake.
        if role == .client { _ = copenssl_session_greet(raw) }
    }

    deinit { copenssl_session_free(raw) }

    /// Processes bytes from the peer.
    ///
    /// - Throws: ``TLSError`` if the handshake or decryption fails. The pending output then contains an alert for the peer.
    public func receive(_ bytes: UnsafeRawBufferPointer) throws(TLSError) {
        guard copenssl_session_feed(raw, bytes.baseAddress, bytes.count) == 1 else { throw fail() }
        guard !isEstablished else { return }
        switch copenssl_session_greet(raw) {
        case 0: return
        case 1:
            if let name, copenssl_session_is_for(raw, name) != 1 {
                hasFailed = true
                throw TLSError("the certificate of the server is not for \(name): another server may have responded")
            }
            isEstablished = true
            peerCertificate = PeerCertificate(of: raw, acceptedBy: origin.version, of: origin.context)
        default: throw fail()
        }
    }

    /// Decrypts input into `buffer` and returns the number of bytes; 0 when everything has been read.
    public func read(into buffer: UnsafeMutableRawBufferPointer) throws(TLSError) -> Int {
        guard isEstablished else { return 0 }
        var filled = 0
        while filled < buffer.count, !hasPeerFinished {
            let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[filled...])
            switch copenssl_session_read(raw, rest.baseAddress, rest.count) {
            case 0: return filled
            case Int64(COPENSSL_CLOSED): hasPeerFinished = true
            case let count where count > 0: filled += Int(count)
            // Input that was decrypted in this call is discarded with the connection.
            default: throw fail()
            }
        }
        return filled
    }

    /// Encrypts plain text. Call this only when the session is established.
    public func seal(_ bytes: UnsafeRawBufferPointer) throws(TLSError) {
        guard copenssl_session_write(raw, bytes.baseAddress, bytes.count) == 1 else { throw fail() }
    }

    /// Signals the end of the output to the peer.
    public func finish() {
        if isEstablished, !hasFailed { copenssl_session_finish(raw) }
    }

    /// Appends the bytes that must be sent to the peer to `output`.
    public func takeOutput(into output: inout [UInt8]) {
        let count = copenssl_session_pending(raw)
        guard count > 0 else { return }
        let start = output.count
        output.append(contentsOf: repeatElement(0, count: count))
        let taken = output[start...].withUnsafeMutableBytes { copenssl_session_take(raw, $0.baseAddress, count) }
        invariant(taken == count, "what waits can be taken")
    }

    private func fail() -> TLSError {
        hasFailed = true
        let failure = TLSError.last()
        return copenssl_session_rejection(raw).map { TLSError("\(failure): \(String(cString: $0))") } ?? failure
    }
}

extension String {
    /// Whether the text must be an IP address: a host name has no colon, and its last label is not numeric (RFC 3696 §2).
    var isNumericAddress: Bool {
        contains(":") || split(separator: ".").last?.allSatisfy(\.isNumber) == true
    }

    /// Certificates and servers use names without the trailing dot, which only makes resolvers skip the search domains.
    var withoutLastDot: String { hasSuffix(".") ? String(dropLast()) : self }
}
