/// Limits the structure of a message. Lengths need no limit of their own: they are checked against the available bytes.
public struct ProtobufLimits: Hashable, Sendable {
    /// The maximum nesting depth of messages and skipped groups below the outermost message; more is ``ProtobufError/tooDeep``.
    public var depthMax: Int
    /// The maximum number of elements of all repeated fields together; more is ``ProtobufError/tooManyElements``.
    ///
    /// This limits memory: an empty element takes two bytes on the wire, but up to some hundred bytes in memory.
    public var elementsMax: Int

    @inlinable
    public init(depthMax: Int = 32, elementsMax: Int) {
        self.depthMax = depthMax
        self.elementsMax = elementsMax
    }

    /// For requests from clients: far more than the operations of any transaction that a server would execute.
    @inlinable public static var request: ProtobufLimits { ProtobufLimits(elementsMax: 65_536) }
    /// For responses from servers: a range response may hold millions of keys.
    @inlinable public static var response: ProtobufLimits { ProtobufLimits(elementsMax: 16_777_216) }
}
