internal import CZlib
package import GRPC

extension Decompression {
    /// The encodings that the system's zlib supports; none if there is no zlib.
    package static let system: Decompression = {
        guard czlib_load() == nil else { return .none }
        return Decompression(["deflate", "gzip"]) { message, encoding, bytesMax in
            inflate(message, isGzip: encoding == 1, bytesMax: bytesMax)
        }
    }()

    private static func inflate(_ message: UnsafeRawBufferPointer, isGzip: Bool, bytesMax: Int) -> Outcome {
        var result: UnsafeMutableRawPointer?
        var count = 0
        let outcome = czlib_inflate(isGzip ? 1 : 0, message.baseAddress, message.count, bytesMax, &result, &count)
        defer { czlib_free(result) }
        switch Int(outcome) {
        case Int(CZLIB_DONE): return .message(Array(UnsafeRawBufferPointer(start: result, count: count)))
        case Int(CZLIB_MALFORMED): return .malformed
        // A message that does not fit into memory counts as too large.
        default: return .tooLarge
        }
    }
}
