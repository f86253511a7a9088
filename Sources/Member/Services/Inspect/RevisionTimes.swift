internal import MVCC

/// When revisions were written. The store has no times, so a member notes its revision about once a second while it runs.
///
/// A time is late by at most a second, or by a hundredth of its age.
struct RevisionTimes {
    /// The revisions after the mark before, up to this one, were written by this time; 0 if the member did not see that happen.
    private struct Mark {
        var revision: Revision
        var unixSeconds: UInt64
    }

    /// Thinning leaves about 2,000 marks for a year.
    static let marksMax = 4_096
    private static let second: UInt64 = 1_000_000_000
    /// After a longer gap, the member has caught up with entries of any age.
    private static let gapMax = 5 * second

    private var marks: [Mark] = []
    /// The cluster time of the last call of ``note(_:writtenBy:now:unixNanoseconds:)``.
    private var notedAt: UInt64?

    var count: Int { marks.count }

    /// - Parameters:
    ///   - written: the cluster time of the last applied entry.
    ///   - now: the cluster time of this moment.
    mutating func note(_ revision: Revision, writtenBy written: UInt64, now: UInt64, unixNanoseconds: UInt64) {
        defer { notedAt = now }
        guard marks.last.map({ revision > $0.revision }) ?? true else { return }
        let isSeen = notedAt.map { written <= $0 + Self.gapMax } ?? false
        let age = min(now - min(written, now), unixNanoseconds)
        let mark = Mark(revision: revision, unixSeconds: isSeen ? (unixNanoseconds - age) / Self.second : 0)
        if marks.last?.unixSeconds == mark.unixSeconds { marks.removeLast() }
        marks.append(mark)
        if marks.count >= Self.marksMax { thin(at: unixNanoseconds / Self.second) }
    }

    /// Seconds since 1970; 0 if unknown.
    subscript(revision: Revision) -> UInt64 {
        var (low, high) = (0, marks.count)
        while low < high {
            let middle = (low + high) / 2
            if marks[middle].revision < revision { low = middle + 1 } else { high = middle }
        }
        return low < marks.count ? marks[low].unixSeconds : 0
    }

    private mutating func thin(at now: UInt64) {
        var kept: [Mark] = []
        for mark in marks.reversed() {
            // Two kept marks are compared, so that errors do not add up over many rounds.
            if kept.count >= 2, mark.unixSeconds > 0, kept[kept.count - 1].unixSeconds > 0,
                case let later = kept[kept.count - 2].unixSeconds, later >= mark.unixSeconds,
                later - mark.unixSeconds <= (now - min(later, now)) / 100
            {
                kept.removeLast()
            }
            kept.append(mark)
        }
        marks = kept.prefix(Self.marksMax * 3 / 4).reversed()
        if marks.count < kept.count { marks[0].unixSeconds = 0 }
    }
}
