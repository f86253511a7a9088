/// The order of a frame relative to earlier frames to the same peer.
public enum FramePrecedence: Hashable, Sendable {
    /// After all earlier frames of this precedence. If `bytes` is large, the payload is sent in parts.
    case inOrder(bytes: Int)
    /// As soon as possible, also between the parts of a long frame.
    case overtaking

    /// Whether the frame must be queued because it is long or follows a long one.
    func waits(behind queue: FrameQueue) -> Bool {
        switch self {
        case .inOrder(let bytes): bytes > TransportLimits.wholeBytesMax || !queue.isEmpty
        case .overtaking: false
        }
    }
}
