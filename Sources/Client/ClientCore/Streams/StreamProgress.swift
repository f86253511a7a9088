public import Protobuf

/// The position in a stream, from which any member can continue it without gaps or duplicates.
public protocol StreamProgress: Sendable {
    associatedtype Request: ProtobufMessage
    associatedtype Response: ProtobufMessage
    /// The meaning of a response.
    associatedtype Step: Sendable

    /// Whether the client can send further requests after the first.
    static var sendsMore: Bool { get }
    /// Whether a member sends a first response at once. Otherwise only the response's metadata shows that it has accepted the stream.
    static var confirmsStart: Bool { get }

    /// Whether a stream that a member has accepted can resume without a gap.
    var knowsPosition: Bool { get }

    /// The first request, which starts the stream or resumes it on another member.
    mutating func begin() -> Request

    mutating func take(_ response: Response) -> Step
}
