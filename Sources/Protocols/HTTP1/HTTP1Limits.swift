/// Limits of an HTTP/1.1 connection, and the status of the response if a request exceeds them.
public struct HTTP1Limits: Hashable, Sendable {
    /// Length without the line end. Status 414.
    public var requestLineBytesMax = 8_192
    /// All header fields with their line ends, and trailers. Status 431.
    public var headerBytesMax = 16_384
    /// Number of header fields and trailers. Status 431.
    public var fieldsMax = 100
    /// Status 413. If the length is announced, no byte of the body is stored.
    public var bodyBytesMax = 1_572_864
    /// The line that begins a chunk, with its extensions. Status 400.
    public var chunkLineBytesMax = 256
    /// Bytes for the framing of chunks, in addition to 8 for each byte of the body, which is enough for chunks of one byte. Status 400.
    public var chunkOverheadBytesMax = 16_384
    /// Bytes of further requests that may wait for a response. Beyond this limit the connection ends with that response.
    public var pipelinedBytesMax = 65_536
    /// From the first byte of a request to the end of its header. Status 408.
    public var headNanoseconds: UInt64 = 5_000_000_000
    /// Between requests. The connection is then closed without a response.
    public var idleNanoseconds: UInt64 = 60_000_000_000
    /// For a body, in addition to the time that ``bodyBytesPerSecondMin`` allows for what has arrived. Status 408.
    public var bodyNanoseconds: UInt64 = 5_000_000_000
    /// The average rate at which a body must arrive.
    public var bodyBytesPerSecondMin: UInt64 = 16_384

    public init() {}

    /// How long a body may have taken when this many of its bytes have arrived.
    public func nanoseconds(forBody received: Int) -> UInt64 {
        let (product, overflow) = UInt64(received).multipliedReportingOverflow(by: 1_000_000_000)
        let (sum, isHuge) = bodyNanoseconds.addingReportingOverflow(product / max(bodyBytesPerSecondMin, 1))
        return overflow || isHuge ? .max : sum
    }
}
