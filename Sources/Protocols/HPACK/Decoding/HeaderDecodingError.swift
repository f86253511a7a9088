/// Why a header block was rejected. After any of these errors the two dynamic tables differ, so the connection must be closed.
public enum HeaderDecodingError: Error, Equatable, Sendable {
    /// The block ends within a field.
    case truncated
    /// An integer is longer than five octets or larger than 2²⁸ (RFC 7541 §5.1).
    case integerTooLarge
    /// Index 0, or past the end of the dynamic table (§2.3.3, §6.1).
    case invalidIndex
    /// Invalid padding, or the end-of-string symbol within a string (§5.2).
    case invalidHuffman
    /// A table size update above the limit, after a field, or the third one in a block (§4.2, §6.3); or a required update is missing.
    case invalidSizeUpdate
    /// The decoded list is larger than this side accepts.
    case listTooLarge
    /// More fields than this side accepts.
    case tooManyFields
}
