/// Decompresses requests. This module implements no compression itself: the owner provides the function.
public struct Decompression: Sendable {
    public enum Outcome: Sendable {
        case message([UInt8])
        /// The decompressed message would exceed the limit. Decompression stopped there.
        case tooLarge
        case malformed
    }

    /// The supported encodings, by their names in `grpc-encoding`.
    public let encodings: [String]
    /// - Parameters: the compressed message, the index of its encoding in `encodings`, and the maximum size of the result in bytes.
    public let decompress: @Sendable (UnsafeRawBufferPointer, Int, Int) -> Outcome

    public init(
        _ encodings: [String], _ decompress: @escaping @Sendable (UnsafeRawBufferPointer, Int, Int) -> Outcome
    ) {
        self.encodings = encodings
        self.decompress = decompress
    }

    /// Supports no compression.
    public static let none = Decompression([]) { _, _, _ in .malformed }

    /// The value of `grpc-accept-encoding`.
    var accepted: String { (["identity"] + encodings).joined(separator: ",") }
}
