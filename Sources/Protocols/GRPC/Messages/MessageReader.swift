/// Splits the body of a call into length-prefixed messages: a flag byte, four bytes of length, the message.
struct MessageReader {
    enum Step {
        /// The piece is consumed, and the message or its prefix is still incomplete.
        case needMore
        /// A complete message, whose bytes are in the piece or in the reader's buffer.
        case message(UnsafeRawBufferPointer)
        case compressed
        case tooLarge(UInt32)
    }

    /// The number of prefix octets received so far, and their value.
    private var prefixCount = 0
    private var prefix: UInt64 = 0
    /// Whether the current message is compressed. Valid once its prefix is complete.
    var isCompressed: Bool { prefix >> 32 != 0 }
    /// The length of the current message. Valid once its prefix is complete.
    private(set) var length = 0
    private(set) var buffer: MessageBuffer?

    /// Whether a message has begun and is not finished.
    var isPartial: Bool { prefixCount > 0 }
    /// The number of buffered bytes of the current message.
    var heldBytes: Int { buffer?.count ?? 0 }
    /// The number of missing bytes of the current message; 0 while its prefix is incomplete.
    var missingBytes: Int { prefixCount == 5 ? length &- heldBytes : 0 }

    /// Reads the next message from the front of `piece`. Stops at a compressed message unless `decompresses` is true.
    ///
    /// - Parameter spare: an empty buffer, which it takes if it needs one.
    mutating func read(
        _ piece: inout UnsafeRawBufferPointer, messageBytesMax: Int, decompresses: Bool = false,
        spare: MessageBuffer? = nil
    ) -> Step {
        if prefixCount < 5 {
            while prefixCount < 5 {
                guard let octet = piece.first else { return .needMore }
                prefix = prefix << 8 | UInt64(octet)
                prefixCount &+= 1
                piece = UnsafeRawBufferPointer(rebasing: piece[1...])
            }
            let claimed = UInt32(truncatingIfNeeded: prefix)
            guard !isCompressed || (decompresses && prefix >> 32 == 1) else { return .compressed }
            guard claimed <= messageBytesMax else { return .tooLarge(claimed) }
            length = Int(claimed)
        }
        let missing = length &- heldBytes
        if buffer == nil, piece.count >= missing {
            return .message(take(missing, from: &piece))
        }
        let part = take(min(missing, piece.count), from: &piece)
        guard !part.isEmpty else { return .needMore }
        let holder = buffer ?? spare ?? MessageBuffer()
        buffer = holder
        holder.append(part, total: length)
        return holder.count == length ? .message(holder.bytes) : .needMore
    }

    /// Resets the reader for the next message, and returns the buffer so that the caller can keep it while an event refers to it.
    mutating func endMessage() -> MessageBuffer? {
        let finished = buffer
        buffer = nil
        prefixCount = 0
        prefix = 0
        length = 0
        return finished
    }

    private func take(_ count: Int, from piece: inout UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        let part = UnsafeRawBufferPointer(rebasing: piece[..<count])
        piece = UnsafeRawBufferPointer(rebasing: piece[count...])
        return part
    }
}

extension MessageReader {
    /// The message, if `bytes` is exactly one uncompressed message within the size limit.
    @inline(__always)
    static func whole(_ bytes: UnsafeRawBufferPointer, messageBytesMax: Int) -> UnsafeRawBufferPointer? {
        guard bytes.count >= 5, bytes[0] == 0 else { return nil }
        let length = Int(UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: 1, as: UInt32.self)))
        guard length == bytes.count &- 5, length <= messageBytesMax else { return nil }
        return UnsafeRawBufferPointer(rebasing: bytes[5...])
    }
}
