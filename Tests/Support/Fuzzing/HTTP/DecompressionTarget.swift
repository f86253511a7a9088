internal import GRPC
internal import Server

/// Compressed gRPC messages: one byte for the encoding, and then the compressed data.
enum DecompressionTarget {
    static let target = FuzzTarget("decompression", "compressed requests", seeds: seeds, check: check)

    /// Far below the limit for requests, so that small inputs can reach it.
    private static let bytesMax = 20_000

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let decompression = Decompression.system
        guard let first = input.first, !decompression.encodings.isEmpty else { return }
        let outcome = Array(input.dropFirst()).withUnsafeBytes { bytes in
            decompression.decompress(bytes, Int(first) % decompression.encodings.count, bytesMax)
        }
        guard case .message(let message) = outcome else { return }
        try require(message.count <= bytesMax, "a message is not larger than allowed")
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        // The letters "etcd", and one zero more than the limit allows.
        let body: [UInt8] = [0x4B, 0x2D, 0x49, 0x4E, 1, 0]
        let gzip: [UInt8] = [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3] + body + [0x84, 0x85, 0x4B, 0x7A, 4, 0, 0, 0]
        let stored: [UInt8] = [0x78, 1, 1, 4, 0, 0xFB, 0xFF, 0x65, 0x74, 0x63, 0x64, 4, 0x1E, 1, 0xA1]
        let zeros: [UInt8] =
            [0x78, 0xDA, 0xED, 0xC1, 0x31, 1, 0, 0, 0, 0xC2, 0xA0, 0xF5, 0x4F, 0x6D, 13, 15, 0xA0]
            + [UInt8](repeating: 0, count: 19) + [0xB8, 0x30, 0x4E, 0x21, 0, 1]
        return [
            [1] + gzip, [1] + gzip + gzip, [0] + stored, [0, 0x78, 0x9C] + body + [4, 0x1E, 1, 0xA1], [0] + zeros,
        ]
    }
}
