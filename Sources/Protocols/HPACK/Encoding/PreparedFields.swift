/// Fields that are sent repeatedly on one connection. Their encoding is cached while it stays valid.
///
/// The first encoding may insert entries into the dynamic table. From the second one on the block consists only of indexes.
/// It is copied unchanged until an insertion or eviction shifts the indexes.
public struct PreparedFields: Sendable {
    public let fields: HeaderList
    private var encoded: [UInt8] = []
    /// The encoder's generation for which `encoded` is valid.
    private var generation: UInt64?

    public init(_ fields: HeaderList) { self.fields = fields }

    /// Appends the same block as `encoder.encode`. Always pass the same encoder to one `PreparedFields` value.
    public mutating func encode(with encoder: inout HeaderEncoder, into output: inout [UInt8]) {
        if generation == encoder.generation, !encoder.hasPendingUpdate {
            output.append(contentsOf: encoded)
            return
        }
        encoder.encodePendingUpdate(into: &output)
        let before = encoder.generation
        let start = output.count
        encoder.encode(fields, into: &output)
        guard encoder.generation == before else { return }
        encoded = Array(output[start...])
        generation = before
    }
}
