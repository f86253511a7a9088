package import Observability

/// How long the disk takes for the log, with etcd's buckets.
package struct LogTimes {
    private(set) var writes = Histogram(doublingFrom: 1_000_000, count: 14)
    private(set) var flushes = Histogram(doublingFrom: 1_000_000, count: 14)
    /// From passing entries to the disk until they are durable.
    private(set) var commits = Histogram(doublingFrom: 1_000_000, count: 14)
    private(set) var bytesWritten: UInt64 = 0

    /// All times are readings of the monotonic clock.
    mutating func wrote(_ bytes: Int, from began: UInt64, to ended: UInt64) {
        writes.observe(ended - min(began, ended))
        bytesWritten &+= UInt64(bytes)
    }

    mutating func flushed(from began: UInt64, to ended: UInt64, handedOverAt: UInt64) {
        flushes.observe(ended - min(began, ended))
        commits.observe(ended - min(handedOverAt, ended))
    }

    package func write(_ text: inout MetricsText) {
        text.begin(
            "etcd_disk_wal_fsync_duration_seconds", .histogram, "Duration of fsync calls for the log, in seconds.")
        text.sample(flushes)
        text.begin(
            "etcd_disk_wal_write_duration_seconds", .histogram,
            "Duration of write calls for the log, without fsync, in seconds.")
        text.sample(writes)
        text.single("etcd_disk_wal_write_bytes_total", .gauge, "Bytes written to the log.", bytesWritten)
        // The store has no backend besides the log: an fsync of the log makes durable what a commit of etcd's backend does.
        text.begin(
            "etcd_disk_backend_commit_duration_seconds", .histogram,
            "Time until log entries are durable, in seconds: waiting for the disk, write and fsync.")
        text.sample(commits)
    }
}
