internal import LinuxSystem
internal import Reactor

/// The transport of a gRPC session: a client's socket, or the JSON API in this process.
enum SessionCarrier {
    case socket(Connection)
    case json(JSONLink)

    /// Whether to generate no more output for now. The session is notified when that has changed.
    var isCongested: Bool {
        switch self {
        case .socket(let connection): connection.isCongested
        case .json(let link): link.isCongested
        }
    }

    /// The client's address.
    var peer: SocketAddress {
        switch self {
        case .socket(let connection): connection.peer
        case .json(let link): link.peer
        }
    }

    /// Bytes that the session has passed on and that count as its own until the client has read them.
    var ownedBytes: Int {
        switch self {
        case .socket: 0
        case .json(let link): link.pendingBytes
        }
    }

    /// The capacity that an empty buffer of the session may keep.
    var outputBytesKept: Int {
        switch self {
        case .socket(let connection): connection.outputBytesKept
        case .json: LoopLimits.smallBytesKept
        }
    }

    /// Lends the output buffer to an encoder, which may only append to it.
    func withOutput(_ body: (inout [UInt8]) -> Void) {
        switch self {
        case .socket(let connection): connection.withOutput(body)
        case .json(let link): link.withInput(body)
        }
    }

    func setReadingPaused(_ isPaused: Bool) {
        switch self {
        case .socket(let connection): isPaused ? connection.pauseReading() : connection.resumeReading()
        case .json(let link): link.isSendingPaused = isPaused
        }
    }

    /// Closes the connection once everything is written. After abuse it stays open for a moment without being read.
    func close(afterAbuse wasAbused: Bool) {
        switch self {
        case .socket(let connection): wasAbused ? connection.closeAfterLinger() : connection.closeAfterFlush()
        case .json(let link): link.sessionIsEnding()
        }
    }
}
