internal import Observability

/// What has gone wrong with scheduled backups.
struct BackupMetrics {
    var failures: UInt64 = 0
    var logGaps: UInt64 = 0
    /// Why the last backup, or the last run of `--backup-command`, failed; nil if it succeeded.
    var failure: String?
    var commandFailure: String?
    /// Whether the last backup has disappeared.
    var isBackupMissing = false
    /// Whether the linearizable read before the next backup has failed.
    var isUnproved = false
}

extension ScheduledBackups {
    /// Problems for the operator, each with what to do. They are not alarms of etcd's API, because those stop writes
    /// and fail `/health`.
    var problems: [String] {
        var problems: [String] = []
        if schedule.isOverdue(at: Self.unixSeconds) {
            let reason =
                isUnfit
                ? "This member makes none while it is behind or has no quorum."
                : metrics.failure.map { "The last attempt failed: \($0)" } ?? "Check --backup-directory and the log."
            problems.append("the last verified backup is too old. \(reason)")
        } else if let failure = metrics.failure {
            problems.append("the last backup has failed: \(failure)")
        }
        if metrics.isBackupMissing {
            problems.append("the last backup is no longer in --backup-directory; a new one follows.")
        }
        if let failure = metrics.commandFailure {
            problems.append("--backup-command did not store the last backup or its log: \(failure)")
        }
        return problems
    }

    func write(_ text: inout MetricsText) {
        text.single(
            "holdfast_backup_last_success_timestamp_seconds", .gauge,
            "Time of this member's last verified backup, in seconds since the Unix epoch; 0 if there is none.",
            schedule.lastGood ?? 0)
        text.single(
            "holdfast_backup_overdue", .gauge,
            "1 if the last verified backup is older than two intervals, otherwise 0.",
            schedule.isOverdue(at: Self.unixSeconds) ? 1 : 0)
        text.single(
            "holdfast_backup_failures_total", .counter, "Backups that could not be written or verified.",
            metrics.failures)
        text.single(
            "holdfast_backup_command_failing", .gauge,
            "1 if the last run of --backup-command failed or is far behind, otherwise 0.",
            metrics.commandFailure == nil ? 0 : 1)
        text.single(
            "holdfast_backup_log_gaps_total", .counter, "How often the log beside the backups was interrupted.",
            metrics.logGaps)
    }
}
