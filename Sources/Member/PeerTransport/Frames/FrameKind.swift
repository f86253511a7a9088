/// The type of a frame's payload. Numbers up to 15 are reserved for the transport. The others are for its users.
public struct FrameKind: RawRepresentable, Hashable, Sendable {
    public var rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    static let hello = FrameKind(rawValue: 1)
    static let welcome = FrameKind(rawValue: 2)
    static let rejection = FrameKind(rawValue: 3)
    /// Requests information about the cluster, instead of a hello. The sender does not know its own member ID yet.
    static let infoRequest = FrameKind(rawValue: 4)
    /// The response to an inquiry, instead of a welcome.
    static let account = FrameKind(rawValue: 5)
    /// A part of a long frame.
    static let part = FrameKind(rawValue: 6)
    /// Confirms the number of payload bytes of parts that were received since the last confirmation. Sent in the opposite direction.
    static let partsTaken = FrameKind(rawValue: 7)

    /// Whether users of the transport may send this kind.
    public var isForUsers: Bool { rawValue >= 16 }
}
