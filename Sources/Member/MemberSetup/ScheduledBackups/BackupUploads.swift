/// Decides when `--backup-command` gets the pending files. After a failure it waits longer each time.
package struct BackupUploads {
    /// Files may be left from before a restart.
    package var hasWork = true
    package var isRunning = false
    package var runningSeconds: Int64 = 0
    package var pause = 0
    package var secondsLeft = 0

    package init() {}

    package mutating func logClosed() { hasWork = true }

    /// A new backup does not wait for the end of a pause.
    package mutating func backupSaved() { (hasWork, secondsLeft) = (true, 0) }

    package mutating func secondPassed() {
        secondsLeft = max(secondsLeft - 1, 0)
        if isRunning { runningSeconds += 1 }
    }

    /// Returns whether a run begins now.
    package mutating func begin() -> Bool {
        guard hasWork, !isRunning, secondsLeft == 0 else { return false }
        (hasWork, isRunning) = (false, true)
        return true
    }
}
