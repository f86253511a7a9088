public import Determinism
public import Storage

/// The latency of a disk's operations.
public struct DiskLatency: Hashable, Sendable {
    /// Latency of a flush, of a file or the directory.
    public var flush: DelayDistribution
    /// Latency of all other operations, which the page cache serves.
    public var cached: DelayDistribution
    /// Additional time per byte read or written, in picoseconds.
    public var picosecondsPerByte: Int
    /// Factor for all of these times; 1 for a healthy disk.
    public var slowness: Int
    /// No operation completes before this moment.
    public var stalledUntil: Instant

    public init(
        flush: DelayDistribution = DelayDistribution(
            minimum: 60_000, mean: 60_000, tail: Odds(perMillion: 1_000), tailFactor: 50),
        cached: DelayDistribution = DelayDistribution(minimum: 500, mean: 1_500),
        picosecondsPerByte: Int = 300, slowness: Int = 1, stalledUntil: Instant = Instant(nanoseconds: 0)
    ) {
        self.flush = flush
        self.cached = cached
        self.picosecondsPerByte = picosecondsPerByte
        self.slowness = slowness
        self.stalledUntil = stalledUntil
    }

    /// Nanoseconds from `now` until the operation completes, if the disk starts with it immediately.
    public func draw(for operation: DiskOperation, at now: Instant, using random: inout SplitMix64) -> Int {
        let (delay, bytes) =
            switch operation {
            case .flush, .flushDirectory: (flush.draw(&random), 0)
            case .create, .rename, .delete, .list: (cached.draw(&random), 0)
            case .write(_, _, _, let bytes): (cached.draw(&random), bytes.count)
            case .zeroFill(_, _, _, let count), .read(_, _, _, let count), .reread(_, _, _, let count):
                (cached.draw(&random), count)
            }
        let stall = stalledUntil > now ? Int(clamping: stalledUntil.nanoseconds - now.nanoseconds) : 0
        return stall + (delay + bytes * picosecondsPerByte / 1_000) * slowness
    }
}
