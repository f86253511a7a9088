internal import BackupArchive
internal import Synchronization

extension ScheduledBackups {
    /// What the threads share with the event loop.
    final class Shared: Sendable {
        let isStopping = Atomic(false)
        let runningJobs = Atomic(0)
        let appender: Mutex<LogAppender>

        init(_ folder: ArchiveFolder, closesFiles: Bool) {
            appender = Mutex(LogAppender(folder, closesFiles: closesFiles))
        }
    }
}
