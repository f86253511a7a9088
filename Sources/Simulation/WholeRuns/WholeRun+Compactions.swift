internal import Coordination
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Simulation
internal import WholeSimulation

/// The automatic compaction of the members.
enum CompactionSetting: CaseIterable {
    case byRevisions, byTime

    static let revisionsKept: Int64 = 20

    var flags: [String] {
        switch self {
        case .byRevisions: ["--auto-compaction-mode=revision", "--auto-compaction-retention=\(Self.revisionsKept)"]
        case .byTime: ["--auto-compaction-mode=periodic", "--auto-compaction-retention=1s"]
        }
    }
}

/// K7: automatic compaction keeps what its setting says, and what any feed has not read. It deletes the rest.
extension WholeRun {
    func checkCompactions(_ setting: CompactionSetting) async throws {
        guard let history = world.history else { return }
        // Members that are short of memory compact further.
        if !world.hasHadShortage, let finding = history.findExcessiveCompaction(setting) {
            return world.violate(.k7, finding)
        }
        let (old, end) = (history.keys.last - 2 * CompactionSetting.revisionsKept, now + .seconds(30))
        while true {
            let compacted = history.moments[history.now].compacted.users
            let positions = history.keys.list(.prefix(FeedPosition.prefix), at: history.keys.last).compactMap(
                \.position)
            let due = positions.filter { $0 >= compacted }.reduce(old, min)
            guard due > max(compacted, 1) else { return }
            guard now < end else {
                return world.violate(.k7, "the history is compacted to \(compacted), not to \(due)")
            }
            try await HoldfastClock().sleep(for: .seconds(1))
        }
    }
}

extension CommittedHistory {
    fileprivate func findExcessiveCompaction(_ setting: CompactionSetting) -> String? {
        for (before, moment) in zip(moments, moments.dropFirst()) {
            guard case .compactByItself = moment.command, case let floor = moment.compacted.users,
                floor > before.compacted.users
            else { continue }
            if setting == .byRevisions, floor > moment.revision - CompactionSetting.revisionsKept {
                return "an automatic compaction at revision \(moment.revision) goes up to \(floor)"
            }
            // The leader has looked at the feeds between these two revisions. Their positions only rise.
            for feed in keys.list(.prefix(FeedCallWorkload.positions), at: floor) {
                guard let first = feed.position, let last = keys[feed.key, at: moment.revision]?.position,
                    first >= before.compacted.users, last < floor
                else { continue }
                return "an automatic compaction to \(floor) passes \(feed.key.text) at \(last)"
            }
        }
        return nil
    }
}

extension MVCC.KeyValue {
    /// The position that the key of a feed stores.
    fileprivate var position: Int64? { FeedPosition.revision(in: value) }
}
