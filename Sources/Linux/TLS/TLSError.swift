internal import COpenSSL

/// TLS is not available, or a TLS handshake or session failed.
public struct TLSError: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String
    /// Whether a key does not belong to its certificate.
    var isOtherKey = false

    public init(_ description: String) { self.description = description }

    static func requireLibrary() throws(TLSError) {
        if let reason = copenssl_load() { throw TLSError(String(cString: reason)) }
    }

    /// Returns OpenSSL's error of the last failed call on this thread.
    static func last() -> TLSError {
        var text = [CChar](repeating: 0, count: 256)
        copenssl_explain(&text, text.count)
        return TLSError(String(terminated: text))
    }
}

extension String {
    /// Reads a zero-terminated text.
    init(terminated text: [CChar]) {
        self.init(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}
