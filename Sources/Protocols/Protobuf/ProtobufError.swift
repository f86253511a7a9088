/// Why bytes are not a valid encoding of a message. Every case is an error of the sender.
public enum ProtobufError: Error, Hashable, Sendable {
    /// A field, or its length, reaches past the end of the message that contains it.
    case truncated
    /// A varint of more than ten bytes or more than 64 bits.
    case malformedVarint
    /// A tag with field number 0, one above 2^29 − 1, or a wire type that does not exist.
    case malformedTag
    /// An end-group tag without a start, or with the number of another group.
    case unbalancedGroup
    /// Messages or groups are nested more deeply than ``ProtobufLimits/depthMax``.
    case tooDeep
    /// Repeated fields have more elements than ``ProtobufLimits/elementsMax``.
    case tooManyElements
    /// A `string` field that is not UTF-8.
    case invalidUTF8
}
