internal import HTTP1
internal import Services

/// The bytes of a request that is arriving and is not gRPC. They count against the member's memory until it has arrived or its client has gone.
final class BufferedRequest {
    /// The bytes of all requests of a member, or of one connection.
    final class Total {
        fileprivate var bytes = 0
    }

    static let refusal = "holdfast: this member has no memory for the request now"
    static var response: HTTP1Response { .text(503, refusal + "; this attempt was not applied\n") }
    /// So much is always accepted from a connection.
    private static let smallBytes = 16 << 10

    private let total: Total
    private let connection: Total
    private var bytes = 0

    init(of total: Total, on connection: Total = Total()) { (self.total, self.connection) = (total, connection) }

    deinit { end() }

    /// Returns false if the request must be refused.
    func grow(by count: Int, within memory: inout MemoryBudget) -> Bool {
        // It is copied while it is decoded. One request alone may be larger than the share of all.
        let fits = total.bytes < memory.limit / 16 + bytes && memory.room(beside: total.bytes - bytes) > 4 * bytes
        guard connection.bytes + count <= Self.smallBytes || fits else {
            end()
            return false
        }
        bytes += count
        total.bytes += count
        connection.bytes += count
        memory.add(count)
        return true
    }

    func shrink(to count: Int) {
        let freed = bytes - min(count, bytes)
        total.bytes -= freed
        connection.bytes -= freed
        bytes -= freed
    }

    func end() { shrink(to: 0) }
}
