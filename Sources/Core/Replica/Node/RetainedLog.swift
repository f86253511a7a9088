internal import Raft

/// Decides how much of the applied log stays in memory for members that are slightly behind.
struct RetainedLog: Sendable {
    /// A run of applied entries that are dropped together.
    private struct Run: Sendable {
        var last: LogIndex
        var entries: UInt64
        var bytes: Int
    }

    /// A run is a sixteenth of the limit, so what stays is never much less than the limit.
    private static let runsRetained = 16
    static let entryOverheadBytes = 128

    private let entriesMax: UInt64
    private let bytesMax: Int
    private var runs: [Run] = []
    private var entries: UInt64 = 0
    private(set) var bytes = 0

    init(entriesMax: UInt64, bytesMax: Int) {
        self.entriesMax = entriesMax
        self.bytesMax = bytesMax
    }

    /// Whether the retained entries exceed a limit.
    var isOverfull: Bool { entries > entriesMax || bytes > bytesMax }

    mutating func applied(_ entry: Entry) {
        let size = entry.payload.count + Self.entryOverheadBytes
        entries += 1
        bytes += size
        if let last = runs.last, last.entries < entriesMax / UInt64(Self.runsRetained),
            last.bytes < bytesMax / Self.runsRetained
        {
            runs[runs.count - 1] = Run(last: entry.index, entries: last.entries + 1, bytes: last.bytes + size)
        } else {
            runs.append(Run(last: entry.index, entries: 1, bytes: size))
        }
    }

    /// The index through which the log can be dropped so that the rest is within the limits; nil if nothing can be dropped.
    mutating func trim(notBeyond ceiling: LogIndex) -> LogIndex? {
        var through: LogIndex?
        while isOverfull, runs.count > 1, let first = runs.first, first.last <= ceiling {
            through = first.last
            entries -= first.entries
            bytes -= first.bytes
            runs.removeFirst()
        }
        return through
    }

    mutating func removeAll() { self = RetainedLog(entriesMax: entriesMax, bytesMax: bytesMax) }
}
