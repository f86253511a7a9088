/// Collects a message that arrives in several pieces. An event can refer to its memory, which does not move once the message is complete.
///
/// The buffer grows with the received bytes, up to the announced length. The length alone allocates nothing.
final class MessageBuffer {
    private var memory: UnsafeMutableRawBufferPointer
    private(set) var count = 0

    init() { memory = UnsafeMutableRawBufferPointer(start: nil, count: 0) }

    deinit { memory.deallocate() }

    var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: memory[..<count]) }

    /// Empties the buffer for another message. Nil if it is too large to be kept for that.
    func emptied() -> MessageBuffer? {
        count = 0
        return memory.count <= 2 << 20 ? self : nil
    }

    /// - Parameter total: the size of the whole message in bytes, which must not be exceeded.
    func append(_ part: UnsafeRawBufferPointer, total: Int) {
        if count &+ part.count > memory.count {
            let size = min(total, max(2 &* memory.count, count &+ part.count))
            let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: size, alignment: 8)
            larger.copyMemory(from: bytes)
            memory.deallocate()
            memory = larger
        }
        UnsafeMutableRawBufferPointer(rebasing: memory[count..<(count &+ part.count)]).copyMemory(from: part)
        count &+= part.count
    }
}
