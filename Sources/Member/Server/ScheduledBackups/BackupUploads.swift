/// Decides when `--backup-command` gets the pending files. After a failure it waits longer each time.
struct BackupUploads {
    private static let pauseSeconds = 2...300

    /// Files may be left from before a restart.
    private var hasWork = true
    private(set) var isRunning = false
    private(set) var runningSeconds: Int64 = 0
    private var pause = 0
    private var secondsLeft = 0

    mutating func logClosed() { hasWork = true }

    /// A new backup does not wait for the end of a pause.
    mutating func backupSaved() { (hasWork, secondsLeft) = (true, 0) }

    mutating func secondPassed() {
        secondsLeft = max(secondsLeft - 1, 0)
        if isRunning { runningSeconds += 1 }
    }

    /// Returns whether a run begins now.
    mutating func begin() -> Bool {
        guard hasWork, !isRunning, secondsLeft == 0 else { return false }
        (hasWork, isRunning) = (false, true)
        return true
    }

    mutating func ended(_ outcome: BackupCommand.Outcome) {
        let hasFailed = outcome.failure != nil
        runningSeconds = 0
        if outcome.hasStored { pause = 0 }
        pause = hasFailed ? min(max(2 * pause, Self.pauseSeconds.lowerBound), Self.pauseSeconds.upperBound) : 0
        (isRunning, hasWork, secondsLeft) = (false, hasWork || hasFailed || outcome.hasMore, pause)
    }
}
