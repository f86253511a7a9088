internal import Observability
internal import Raft
internal import Replica

/// What peers have reported about this member's data directory.
struct DirectoryMetrics {
    /// Whether the directory was an earlier copy when this process started. Several peers may report that; it counts once.
    private(set) var wasSetBack = false

    mutating func note(_ event: ReplicaEvent) {
        if case .diskSetBack = event { wasSetBack = true }
    }

    func write(missingEntries: UInt64, _ text: inout MetricsText) {
        text.single(
            "holdfast_disk_set_back_total", .counter,
            "1 if this process started from a data directory that was set back to an earlier copy.", wasSetBack ? 1 : 0)
        text.single(
            "holdfast_log_entries_missing", .gauge,
            "Acknowledged log entries that this member has lost and is recovering from its peers.",
            missingEntries)
    }
}

extension ReplicaNode {
    /// The number of entries between the end of the log and the last acknowledged entry. After a loss it is at least 1,
    /// because that entry may be missing although other entries are at its index and beyond.
    var missingEntries: UInt64 {
        guard let lost = lostEntries else { return 0 }
        let (promised, last) = (lost.promised.index.position, raft.lastIndex.position)
        return promised > last ? promised - last : 1
    }
}
