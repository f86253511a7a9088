/// The times in which operations may fail because of a fault: from the start of each fault until some time after its end.
struct FaultWindows {
    /// After a fault, members may need an election, and a restarted member must read its log, which is slow in a debug build.
    static let recovery: UInt64 = 10_000_000_000

    /// Disjoint, ascending.
    private let windows: [Range<UInt64>]

    init(_ faults: [FaultRecord]) {
        var windows: [Range<UInt64>] = []
        for fault in faults.sorted(by: { $0.start < $1.start }) {
            let end = max(fault.start, fault.end).addingReportingOverflow(Self.recovery)
            let window = fault.start..<max(fault.start, end.overflow ? .max : end.partialValue)
            if let last = windows.last, last.upperBound >= window.lowerBound {
                windows[windows.count - 1] = last.lowerBound..<max(last.upperBound, window.upperBound)
            } else {
                windows.append(window)
            }
        }
        self.windows = windows
    }

    /// Whether the operation overlaps one of these times.
    func touch(_ operation: Operation) -> Bool { touch(from: operation.start, through: operation.end) }

    func touch(from start: UInt64, through end: UInt64) -> Bool {
        let next = windows.partitioningIndex { $0.upperBound > start }
        return next < windows.count && windows[next].lowerBound <= end
    }
}
