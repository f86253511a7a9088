/// Bytes that wait for the kernel to accept them, in order.
struct OutputQueue {
    /// Callers append to this. It may still start with bytes that were already sent.
    var bytes: [UInt8] = []
    private var sent = 0

    var count: Int { bytes.count - sent }

    var isEmpty: Bool { count == 0 }

    /// Passes the first `most` waiting bytes to `body`.
    func withFirst<Result>(_ most: Int = .max, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[sent...].prefix(most))) }
    }

    /// Removes the first `count` waiting bytes. When the queue is empty, it frees capacity beyond `bytesKept`.
    mutating func drop(_ count: Int, keeping bytesKept: Int) {
        sent += count
        if sent == bytes.count {
            if bytes.capacity > bytesKept { bytes = [] } else { bytes.removeAll(keepingCapacity: true) }
            sent = 0
        } else if sent >= 64 << 10, sent > bytes.count / 2 {
            bytes.removeFirst(sent)
            sent = 0
        }
    }
}
