extension BackupUploads {
    private static let pauseSeconds = 2...300

    mutating func ended(_ outcome: BackupCommand.Outcome) {
        let hasFailed = outcome.failure != nil
        runningSeconds = 0
        if outcome.hasStored { pause = 0 }
        pause = hasFailed ? min(max(2 * pause, Self.pauseSeconds.lowerBound), Self.pauseSeconds.upperBound) : 0
        (isRunning, hasWork, secondsLeft) = (false, hasWork || hasFailed || outcome.hasMore, pause)
    }
}
