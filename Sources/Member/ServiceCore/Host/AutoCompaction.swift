internal import Determinism
internal import MVCC
internal import ServerConfiguration

/// Automatic compaction of old revisions, with etcd's flags. Every member measures the time, and the leader compacts.
struct AutoCompaction {
    let mode: AutoCompactionMode
    /// Revisions and the times at which they were the latest, oldest first.
    private var samples: [(moment: Instant, revision: Revision)] = []

    /// Samples in the retention time, or in an hour if that is shorter.
    private static let samplesPerPeriod: Int64 = 10
    private static let hourMilliseconds: Int64 = 3_600_000

    private static let standardMilliseconds = 24 * hourMilliseconds

    init(_ mode: AutoCompactionMode) { self.mode = mode }

    /// The revision to compact to now; nil if there is nothing to do. Called about every second.
    mutating func target(_ view: StoreView, now: Instant, quotaBytes: Int? = nil) -> Revision? {
        switch mode {
        case .off: return nil
        case .revision(let kept):
            let target = view.revision.number - kept
            // Up to a tenth more revisions may stay, so that not every write causes a compaction.
            return target > max(view.compacted.number, 1) + kept / 10 ? Revision(target) : nil
        case .periodic(let milliseconds): return revision(olderThan: milliseconds, view, now: now)
        case .standard:
            let old = revision(olderThan: Self.standardMilliseconds, view, now: now)
            guard view.isSwept, view.historyBytes - view.registryHistoryBytes > (quotaBytes ?? .max) / 4 else {
                return old
            }
            return max(old ?? .zero, view.middle(after: view.compacted))
        }
    }

    private mutating func revision(olderThan milliseconds: Int64, _ view: StoreView, now: Instant) -> Revision? {
        let spacing = Duration.milliseconds(max(1, min(milliseconds, Self.hourMilliseconds) / Self.samplesPerPeriod))
        if samples.last.map({ $0.moment + spacing <= now }) ?? true { samples.append((now, view.revision)) }
        var target: Revision?
        while let oldest = samples.first, oldest.moment + .milliseconds(milliseconds) <= now {
            target = oldest.revision
            samples.removeFirst()
        }
        // A sample from before a migration can be above the revision.
        return target.flatMap { $0 > view.compacted && $0 <= view.revision && $0.number > 1 ? $0 : nil }
    }
}

extension StoreView {
    /// A compaction to this revision deletes the older half of the revisions after `floor`.
    func middle(after floor: Revision) -> Revision {
        Revision(revision.number - (revision.number - max(floor.number, 0)) / 2)
    }

    /// The revision of the last compaction of the registries' keys.
    var registriesCompacted: Revision { changesFloor(ofKeysLike: SystemKeyspace.prefix) }
}
