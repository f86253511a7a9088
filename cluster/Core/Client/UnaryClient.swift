public import EtcdAPI
public import GRPC
public import LinuxSystem
internal import Protobuf

/// A blocking gRPC client with one connection and one call at a time.
///
/// Use an instance on one thread only. The first call connects, and later calls reuse the connection. After the connection ends or a call times
/// out, the next call connects again, because a network path that drops packets may take minutes to recover. The client never retries: only the
/// caller knows which calls are safe to repeat.
public final class UnaryClient {
    /// The limits of a client, with their units.
    public struct Limits: Sendable {
        /// The time limit for connecting, if the call's own timeout is not shorter. Exceeding it gives
        /// ``CallError/Cause/rejected(_:)``.
        public var connectTimeout = Duration.seconds(1)
        /// The maximum size of a response. A larger one fails with ResourceExhausted.
        public var responseBytesMax = 64 << 20

        public init() {}
    }

    public let address: SocketAddress
    public let limits: Limits
    private var link: ClientLink?

    public init(address: SocketAddress, limits: Limits = Limits()) {
        self.address = address
        self.limits = limits
    }

    /// Whether there is a connection for the next call. It may have failed without notice.
    public var isConnected: Bool { link != nil }

    /// Closes the connection. The next call opens a new one.
    public func disconnect() { link = nil }

    /// Calls a method and decodes the response.
    public func call<Request, Response>(
        _ method: Method<Request, Response>, _ request: Request,
        metadata: Metadata = Metadata(), timeout: Duration
    ) throws(CallError) -> Response {
        let bytes = try call(method.path, request.encoded(), metadata: metadata, timeout: timeout)
        do throws(ProtobufError) {
            return try Response(decoding: bytes, limits: .response)
        } catch {
            throw CallError(.malformedResponse("\(error)"), reach: .unknown)
        }
    }

    /// Calls a method by its path, `/package.Service/Method`, with an encoded message. Returns the encoded response.
    public func call(
        _ path: String, _ message: [UInt8], metadata: Metadata = Metadata(), timeout: Duration
    ) throws(CallError) -> [UInt8] {
        let deadline = Deadline(after: timeout)
        var link = try usableLink(until: deadline)
        let outcome = link.perform(path, message, metadata: metadata, until: deadline)
        switch outcome {
        case .responded(let response):
            if link.isReusable { self.link = consume link }
            return response
        case .failed(let failure):
            if case .status = failure.cause, link.isReusable { self.link = consume link }
            throw failure
        }
    }

    /// Takes the connection out of `link`, or opens one. The caller puts it back if it can be reused.
    private func usableLink(until deadline: Deadline) throws(CallError) -> ClientLink {
        // Checks first whether the member has closed the connection since the last call. Otherwise this call would fail.
        if var kept = link.take(), kept.isStillOpen() { return kept }
        let connectDeadline = Deadline(after: limits.connectTimeout)
        return try ClientLink(
            to: address, limits: limits,
            until: connectDeadline.nanoseconds < deadline.nanoseconds ? connectDeadline : deadline)
    }
}

/// The most frequently used calls.
extension UnaryClient {
    /// The status of the member and its cluster, as this member knows it. Needs no quorum.
    public func status(timeout: Duration) throws(CallError) -> StatusResponse {
        try call(.status, StatusRequest(), timeout: timeout)
    }

    /// The member list as this member knows it. Needs no quorum.
    public func memberList(timeout: Duration) throws(CallError) -> MemberListResponse {
        try call(.memberList, MemberListRequest(linearizable: false), timeout: timeout)
    }

    public func range(_ request: RangeRequest, timeout: Duration) throws(CallError) -> RangeResponse {
        try call(.kvRange, request, timeout: timeout)
    }

    public func put(_ request: PutRequest, timeout: Duration) throws(CallError) -> PutResponse {
        try call(.kvPut, request, timeout: timeout)
    }
}
