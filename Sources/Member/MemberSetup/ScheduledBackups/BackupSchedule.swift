/// Decides when a member makes a backup. Times are seconds since 1970.
///
/// The members divide each interval among them by their position in the cluster, so they save one at a time without asking each other.
package struct BackupSchedule {
    let interval: Int64
    /// When this member began to run.
    let started: Int64
    /// This member's position among the members, and their number.
    package var place = (position: 0, count: 1)
    /// The time of the newest verified backup.
    package var lastGood: Int64?
    /// The log does not continue the newest backup, so later moments cannot be restored until there is a new one.
    package var hasGap = true
    /// When the last attempt began.
    package var lastAttempt: Int64?
    /// When the cluster last had no data of its own, as a mirror.
    package var lastPaused: Int64?

    package init(interval: Int, started: Int64) { (self.interval, self.started) = (Int64(interval), started) }

    private var offset: Int64 { interval * Int64(place.position) / Int64(place.count) }

    /// The number of the interval of a moment.
    package var period: @Sendable (Int64) -> Int64 { { [offset, interval] in ($0 - offset) / interval } }

    /// The time from which newer backups displace a backup of this time.
    package func expiry(ofBackupAt time: Int64, keeping count: Int) -> Int64 {
        // The time of a backup is rounded up.
        (period(time - 1) + Int64(count)) * interval + offset
    }

    package func isDue(at now: Int64) -> Bool {
        // Stagger the first backups, because members that start together all have no backup, or an outdated one.
        guard abs(now - started) >= min(offset, 30 * Int64(place.position)) else { return false }
        // The distance counts in both directions, because a clock that is set back must not stop the backups.
        if let lastAttempt, abs(now - lastAttempt) < min(max(interval / 10, 1), 300) { return false }
        return hasGap || lastGood.map { period($0) != period(now) } ?? true
    }

    /// Whether two backups in a row are missing.
    package func isOverdue(at now: Int64) -> Bool {
        now - max(lastGood ?? started, lastPaused ?? 0) > 2 * interval + 10
    }
}
