internal import HTTP1
internal import JSONAPI
internal import LinuxSystem
internal import Services
internal import TLS

/// A client of the JSON API. It receives the responses of one call at a time.
protocol JSONClient: AnyObject {
    var peer: SocketAddress { get }
    /// The client's certificate. It does not count as a login here, because a browser sends its certificate for any web
    /// page.
    var certificate: PeerCertificate? { get }
    /// Whether the client reads less than it is sent.
    var isCongested: Bool { get }
    /// The account for the memory of its calls.
    var account: MemoryAccount { get }

    /// The only response of a call.
    func respond(_ response: HTTP1Response)
    func respond(_ rejection: JSONAPIError)

    /// The responses of a stream, each on one line. Without an error the stream ends normally.
    func beginStream()
    func write(_ line: [UInt8])
    func endStream(_ rejection: JSONAPIError?)

    /// A call that stays open had too many requests, and accepts more again.
    func maySendMore()
}

extension JSONClient {
    var certificate: PeerCertificate? { nil }
    func maySendMore() {}
}
