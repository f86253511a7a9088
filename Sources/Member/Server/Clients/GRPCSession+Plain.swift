internal import GRPC
internal import HTTP2
internal import Reactor
internal import Services

/// Requests over HTTP/2 that are not gRPC: health, metrics, and calls as JSON.
extension GRPCSession {
    func beginExchange(_ call: CallID, endStream: Bool) {
        guard let fields = transport.fields(of: call) else { return }
        // Refuse the stream, which tells the client that it was not applied (RFC 9113 §8.7). gRPC calls are postponed
        // instead.
        if member.host.memory.isShort, postponement != nil { return transport.reset(call, .refusedStream) }
        let exchange = HTTPSession(
            PlainExchange(self, call, fields, member.httpLimits), of: self, scope: scope, member: member)
        exchanges[call] = exchange
        if endStream { exchange.received(UnsafeRawBufferPointer(start: nil, count: 0), isLast: true) }
    }

    /// Part of a response was sent.
    func hasResponded() {
        countBacklog()
        markDirty()
    }

    /// The end of a response was sent. Its ``HTTPSession`` is closed after this turn, since it may be the caller.
    func hasEnded(_ call: CallID) {
        guard let exchange = exchanges.removeValue(forKey: call) else { return }
        endedExchanges.append(exchange)
        markDirty()
    }

    func endExchanges() {
        guard !endedExchanges.isEmpty else { return }
        var ended: [HTTPSession] = []
        swap(&ended, &endedExchanges)
        for exchange in ended { exchange.endLink() }
    }
}
