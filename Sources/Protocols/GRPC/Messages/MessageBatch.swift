public import Bytes

/// Length-prefixed messages of one call, as they are sent. Many small messages then share one frame.
public struct MessageBatch: Sendable {
    public private(set) var bytes: [UInt8] = []
    public private(set) var count = 0

    public init() {}

    public mutating func reserve(bytes count: Int) { bytes.reserveCapacity(count) }

    /// Adds a message: `encode` appends its bytes and must change nothing else in the array.
    public mutating func append(_ encode: (inout [UInt8]) -> Void) {
        let start = bytes.count
        bytes.append(0)
        bytes.appendBigEndian(0 as UInt32)
        encode(&bytes)
        let length = UInt32(truncatingIfNeeded: bytes.count - start - 5)
        bytes.withUnsafeMutableBytes { $0.storeBytes(of: length.bigEndian, toByteOffset: start + 1, as: UInt32.self) }
        count += 1
    }

    /// Adds a message that consists of a few bytes which `front` writes, and the rest.
    public mutating func append(_ rest: [UInt8], afterAtMost size: Int, _ front: (inout ByteWriter) -> Void) {
        ByteWriter.withBytes(atMost: size, front) { front in
            bytes.append(atMost: 5 + front.count) { writer in
                writer.write(0)
                writer.writeBigEndian(UInt32(truncatingIfNeeded: front.count + rest.count))
                writer.write(front)
            }
        }
        rest.withUnsafeBytes { bytes.append(contentsOf: $0) }
        count += 1
    }
}
