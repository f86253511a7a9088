internal import Determinism
internal import GRPC
internal import HPACK
internal import HTTP1
internal import HTTP2
internal import Reactor
internal import ServerConfiguration
internal import Services

/// A request over HTTP/2 that is not gRPC, and its response: one stream of a connection that may carry gRPC calls too.
///
/// It uses the same ``HTTP1Request`` and ``HTTP1Response`` as a connection of HTTP/1.1, so the code that serves requests is the same.
final class PlainExchange {
    /// May be deallocated before this exchange. Do not use it once the exchange has ended.
    private unowned let session: GRPCSession
    private let call: CallID
    private var request: HTTP1Request
    private let limits: HTTP1Limits
    private var hasEnded = false
    private var hasBegun = false
    /// The client has not read what was sent.
    private(set) var isCongested = false

    private let buffered: BufferedRequest
    /// When the header arrived; nil once the body is complete.
    private var bodyBegan: Instant?

    init(_ session: GRPCSession, _ call: CallID, _ fields: HeaderList, _ limits: HTTP1Limits) {
        self.session = session
        self.call = call
        self.limits = limits
        request = Self.request(of: fields)
        buffered = BufferedRequest(in: session.account)
        bodyBegan = session.member.loop.now
    }

    private static func request(of fields: HeaderList) -> HTTP1Request {
        var request = HTTP1Request(method: "", path: "/")
        for index in 0..<fields.count {
            let value = String(decoding: fields.value(at: index), as: UTF8.self)
            switch fields[field: index].name {
            case .method: request.method = value
            case .path:
                let parts = value.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
                request.path = String(parts[0])
                request.query = parts.count == 2 ? String(parts[1]) : nil
            case .authority: request.fields.insert(HTTP1Field("host", value), at: 0)
            case .scheme: break
            default:
                let name = String(decoding: fields.name(at: index), as: UTF8.self)
                // RFC 9113 §8.3.1: the authority has precedence over the field `host`.
                if name == "host", request.fields.first?.name == "host" { continue }
                request.fields.append(HTTP1Field(name, value))
            }
        }
        return request
    }

    // MARK: The request

    /// Receives a part of the body. Returns the whole request with the last part; nil before that, and if the request is too large.
    func receive(_ bytes: UnsafeRawBufferPointer, isLast: Bool) -> HTTP1Request? {
        guard !hasEnded, !hasBegun else { return nil }
        guard request.body.count + bytes.count <= limits.bodyBytesMax else {
            reject(.text(413, "holdfast: the request is larger than \(limits.bodyBytesMax) bytes\n"))
            return nil
        }
        guard buffered.grow(by: bytes.count) else {
            request.body = []
            reject(BufferedRequest.response)
            return nil
        }
        request.body.append(contentsOf: bytes)
        guard isLast else { return nil }
        bodyBegan = nil
        buffered.end()
        defer { request.body = [] }
        return request
    }

    /// Applies the same time limit to a body as over HTTP/1.1. A body that never ends would keep memory that all JSON
    /// requests share.
    func expire(now: Instant) {
        guard let bodyBegan, now.nanoseconds - bodyBegan.nanoseconds >= limits.nanoseconds(forBody: request.body.count)
        else { return }
        reject(.text(408, "holdfast: the request took too long; this attempt was not applied\n"))
    }

    /// Responds to a request that has not arrived whole.
    private func reject(_ response: HTTP1Response) {
        guard !hasEnded else { return }
        var response = response
        response.fields += session.member.settings.origins.rejectionFields(for: request)
        respond(response)
    }

    // MARK: The response

    func respond(_ response: HTTP1Response) {
        // RFC 9110 §8.6: responses with these statuses end with their header.
        let hasBody = response.status >= 200 && response.status != 204 && response.status != 304
        let length = hasBody ? [HTTP1Field("content-length", "\(response.body.count)")] : []
        let isHead = request.method == "HEAD" || !hasBody || response.body.isEmpty
        begin(response.status, response.fields + length, isWhole: isHead)
        if !isHead { send(response.body, isLast: true) }
    }

    func begin(_ status: Int, _ fields: [HTTP1Field], isWhole: Bool = false) {
        guard !hasEnded, !hasBegun else { return }
        hasBegun = true
        var list = HeaderList()
        list.append(":status", "\(status)")
        for field in fields {
            list.append(field.name.lowercased(), Self.oneLine(field.value), marks: .transient)
        }
        session.transport.sendPlainHead(call, list, endStream: isWhole)
        if isWhole { end() }
        session.hasResponded()
    }

    func send(_ bytes: [UInt8], isLast: Bool) {
        guard !hasEnded else { return }
        switch session.transport.sendContent(call, bytes, isLast: isLast) {
        case .accepted: break
        // Content is never rejected.
        case .congested, .rejected: isCongested = true
        case .gone: return end()
        }
        if isLast { end() }
        session.hasResponded()
    }

    func isWritable() { isCongested = false }

    private func end() {
        hasEnded = true
        session.hasEnded(call)
    }

    /// The client has canceled the request or disconnected.
    func isGone() { hasEnded = true }

    /// Replaces control characters, so that a field value never contains a line break.
    private static func oneLine(_ value: String) -> String {
        guard value.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) else { return value }
        return String(decoding: value.utf8.map { $0 < 0x20 || $0 == 0x7F ? 0x20 : $0 }, as: UTF8.self)
    }
}
