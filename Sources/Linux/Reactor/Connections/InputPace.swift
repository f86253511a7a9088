/// How many bytes to read from a connection at once, so that processing them does not take longer than the loop's time limit.
///
/// 16 KiB may be one value or six hundred watch requests. The duration of each read determines the size of the next one.
struct InputPace {
    static let bytesMin = 512

    private(set) var bytes: Int
    private let bytesMax: Int

    init(bytesMax: Int) {
        bytes = bytesMax
        self.bytesMax = bytesMax
    }

    /// Records a read of `count` bytes and the time to process it. The size at most halves or doubles per read, because a pause of this process may
    /// have distorted the time.
    mutating func note(_ count: Int, took time: Duration, of longest: Duration) {
        if time > longest {
            bytes = max(min(Self.bytesMin, bytesMax), bytes / 2)
        } else if count >= bytes, time < longest / 2 {
            bytes = min(bytesMax, bytes * 2)
        }
    }
}
