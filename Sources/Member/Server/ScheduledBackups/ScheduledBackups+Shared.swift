internal import BackupArchive
internal import Reactor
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

    /// Runs a job on a thread, and counts it until it ends, so that `stop` can wait for it.
    func submit<Output: Sendable>(
        to thread: WorkerThread, _ work: @escaping @Sendable () -> Output, then completion: @escaping (Output) -> Void
    ) {
        shared.runningJobs.add(1, ordering: .relaxed)
        thread.submit(
            { [shared] in
                defer { shared.runningJobs.subtract(1, ordering: .releasing) }
                return work()
            }, then: completion)
    }
}
