internal import HTTP1
internal import WebSocket

extension WebSocketHandshake {
    /// The header fields of the response, besides `Connection`.
    var fields: [HTTP1Field] {
        let protocols = token == nil ? [] : [HTTP1Field("Sec-WebSocket-Protocol", Self.tokenProtocol)]
        return [HTTP1Field("Upgrade", "websocket"), HTTP1Field("Sec-WebSocket-Accept", accept)] + protocols
    }
}
