internal import HTTP1
internal import ServerConfiguration
internal import WebSocket

extension AllowedOrigins {
    /// Whether the sender of the request may open a WebSocket.
    ///
    /// Browsers let every page open one to any host, and do not hide the responses as they do with other requests.
    /// So a page must come from this address, or from an origin that `--cors` names; `*` does not count. Other clients send no origin.
    func permitsSocket(for request: HTTP1Request) -> Bool {
        let origins = request.values(of: "origin")
        guard let origin = origins.first else { return true }
        guard origins.count == 1 else { return false }
        if named.contains(origin) { return true }
        let parts = origin.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 3, let host = request.values(of: "host").first else { return false }
        return parts[2].lowercased() == host.lowercased()
    }
}

extension WebSocketHandshake {
    /// The header fields of the response, besides `Connection`.
    var fields: [HTTP1Field] {
        let protocols = token == nil ? [] : [HTTP1Field("Sec-WebSocket-Protocol", Self.tokenProtocol)]
        return [HTTP1Field("Upgrade", "websocket"), HTTP1Field("Sec-WebSocket-Accept", accept)] + protocols
    }
}
