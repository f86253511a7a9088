/// Detects from the first bytes of a connection whether its client uses HTTP/2 or HTTP/1.1: both use one port.
///
/// The caller keeps the received bytes until there is a decision, after 24 bytes at the latest.
/// Then it passes all of them to the state machine of that protocol.
public enum ProtocolSniffer {
    public enum Decision: Hashable, Sendable {
        case needMoreBytes
        case http2
        case http1
        /// Neither: close the connection. The reason is for the log.
        case reject(reason: String)
    }

    /// The first bytes from every HTTP/2 client (RFC 9113 §3.4).
    static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

    /// After this many bytes of the preface no HTTP/1.1 method is possible any more: what begins with `PRI ` is HTTP/2 or invalid.
    private static let methodBytes = 4

    /// - Parameter bytes: everything the client has sent so far.
    public static func decision(on bytes: UnsafeRawBufferPointer) -> Decision {
        guard let first = bytes.first else { return .needMoreBytes }
        if first == 0x16 {
            return .reject(reason: "the client uses TLS, but this port does not: use http:// in the client's endpoint")
        }
        guard (0x41...0x5A).contains(first) else { return .reject(reason: "neither HTTP/2 nor an HTTP/1.1 method") }
        var agreeing = 0
        while agreeing < min(bytes.count, preface.count), bytes[agreeing] == preface[agreeing] { agreeing += 1 }
        if agreeing == preface.count { return .http2 }
        if agreeing == bytes.count { return .needMoreBytes }
        return agreeing < methodBytes ? .http1 : .reject(reason: "an invalid HTTP/2 preface")
    }

    /// - Parameter bytes: everything the client has sent so far.
    public static func decision(on bytes: [UInt8]) -> Decision {
        bytes.withUnsafeBytes { decision(on: $0) }
    }
}
