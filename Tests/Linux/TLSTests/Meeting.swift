import TLS

/// Transfers the pending output of one session to the other. Returns whether there was any.
func carry(from one: TLSSession, to other: TLSSession) throws -> Bool {
    var bytes: [UInt8] = []
    one.takeOutput(into: &bytes)
    // In pieces, so that records are split.
    for start in stride(from: 0, to: bytes.count, by: 100) {
        try bytes[start..<min(bytes.count, start + 100)].withUnsafeBytes { try other.receive($0) }
    }
    return !bytes.isEmpty
}

func meet(
    _ server: TLSOptions, _ client: TLSOptions, at name: String = "127.0.0.1"
) throws -> (server: TLSSession, client: TLSSession) {
    let (server, client) = (try TLSContext(server).accept(), try TLSContext(client).connect(to: name))
    for _ in 0..<10 where try carry(from: client, to: server) || carry(from: server, to: client) {}
    return (server, client)
}
