internal import EtcdAPI
internal import GRPC
internal import HTTP1
internal import JSONAPI
internal import Reactor
internal import ServerConfiguration
internal import WebSocket

/// Requests on the client port that are not gRPC.
extension MemberServer {
    func respond(_ request: HTTP1Request, of session: HTTPSession) {
        // As in etcd, the response to OPTIONS is the same for every path.
        if request.method == "OPTIONS" { return session.respond(HTTP1Response(status: 200)) }
        if request.path == "/metrics" { return MetricsPage(member: self).serve(request, of: session) }
        guard session.scope != .probes, JSONRoutes.claims(request.path) else {
            return health.serve(request, of: session)
        }
        guard settings.servesGateway, let method = json.routes.method(at: request.path) else {
            return session.respond(.text(404, "Not Found\n"))
        }
        if WebSocketHandshake.isRequested(request.values) { return openSocket(method, request, of: session) }
        guard request.method == "POST" else {
            return session.respond(.text(405, "Method Not Allowed\n", fields: [HTTP1Field("Allow", "POST")]))
        }
        do throws(JSONAPIError) {
            session.link.start(try JSONRequest(method, request, json.transcoder))
        } catch {
            session.respond(error)
        }
    }

    /// Switches the connection to WebSocket for one call.
    private func openSocket(_ method: AnyMethod, _ request: HTTP1Request, of session: HTTPSession) {
        do throws(WebSocketHandshake.Failure) {
            let handshake = try WebSocketHandshake(
                method: request.method, minorVersion: request.minorVersion, request.values)
            session.upgrade(method, request, handshake)
        } catch {
            let version = HTTP1Field("Sec-WebSocket-Version", WebSocketHandshake.version)
            session.respond(.text(error.status, error.reason + "\n", fields: error.status == 426 ? [version] : []))
        }
    }

    /// The limits are the same for all connections. A body may contain a gRPC message of the maximum size, encoded as
    /// base64.
    var httpLimits: HTTP1Limits {
        var limits = HTTP1Limits()
        limits.bodyBytesMax = grpcLimits.messageBytesMax / 3 * 4 + MemberOptions.requestOverheadBytes
        return limits
    }

    /// Sends this turn's responses to the JSON clients.
    func advanceJSONLinks() {
        guard !jsonLinksWithInput.isEmpty else { return }
        var links: [JSONLink] = []
        swap(&links, &jsonLinksWithInput)
        for link in links { link.advance() }
    }
}
