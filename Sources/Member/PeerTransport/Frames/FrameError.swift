/// Why a stream of frames cannot be decoded. Each error closes the connection, because the start of the next frame is unknown.
public enum FrameError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The first bytes are not those of a peer.
    case notAPeer
    case damagedHeader
    case damagedPayload
    /// The declared length, in bytes.
    case payloadTooLong(Int)

    public var description: String {
        switch self {
        case .notAPeer: "not a Holdfast peer"
        case .damagedHeader: "the header of a frame is damaged"
        case .damagedPayload: "the payload of a frame is damaged"
        case .payloadTooLong(let count): "a frame declares a payload of \(count) bytes"
        }
    }
}
