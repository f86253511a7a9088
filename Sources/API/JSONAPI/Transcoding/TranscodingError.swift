public import Protobuf

/// Why an encoded message cannot be written as JSON. Messages that Holdfast encoded never cause these errors.
public enum TranscodingError: Error, Hashable, Sendable {
    case malformed(ProtobufError)
    /// Fields are not in the order of their numbers, or a singular field occurs twice.
    case unordered
    /// Messages are nested more deeply than any message of the API.
    case tooDeep
}
