internal import Bytes

/// The last header blocks that did not change the dynamic table, with their fields.
///
/// A gRPC client sends the same block for each call of a method, unless the call has a deadline. The fields are then shared instead of decoded.
struct RecentBlocks: Sendable {
    private static let blocksMax = 4
    private static let blockBytesMax = 256
    private static let listBytesMax = 1_024

    private var recent: [(block: [UInt8], fields: HeaderList)] = []
    private var replacedNext = 0
    /// The generation of the dynamic table when the blocks were decoded.
    private var generation: UInt64 = 0

    func fields(of block: UnsafeRawBufferPointer, generation: UInt64) -> HeaderList? {
        guard generation == self.generation else { return nil }
        for index in recent.indices where recent[index].block.withUnsafeBytes(block.isEqual) {
            return recent[index].fields
        }
        return nil
    }

    mutating func add(_ block: UnsafeRawBufferPointer, _ fields: inout HeaderList, generation: UInt64) {
        guard block.count <= Self.blockBytesMax, fields.bytes.capacity <= Self.listBytesMax else { return }
        if generation != self.generation { self = RecentBlocks(generation: generation) }
        fields.isShared = true
        guard recent.count == Self.blocksMax else { return recent.append((Array(block), fields)) }
        recent[replacedNext] = (Array(block), fields)
        replacedNext = (replacedNext + 1) % Self.blocksMax
    }

    init(generation: UInt64 = 0) { self.generation = generation }
}
