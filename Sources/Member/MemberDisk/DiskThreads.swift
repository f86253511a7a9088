package import LinuxSystem
internal import Observability
package import Reactor
package import Storage

/// The two threads that wait for the disk, so that the event loop never does: one for commits, one for everything on which no response depends.
package final class DiskThreads {
    private let executor: DiskExecutor
    private let log: WorkerThread
    private let background: WorkerThread
    private let completed: ([DiskCompletion]) -> Void

    /// `completed` is called on the loop, in the order of each lane's operations.
    package init(
        _ executor: DiskExecutor, on loop: EventLoop, completed: @escaping ([DiskCompletion]) -> Void
    ) throws(SystemError) {
        self.executor = executor
        self.completed = completed
        log = try WorkerThread(name: "log", for: loop)
        background = try WorkerThread(name: "background", for: loop)
    }

    package var logTimes: LogTimes { executor.logTimes }

    package func submit(_ operations: [DiskOperation]) {
        submit(operations.filter { $0.id.lane == .log }, to: log)
        submit(operations.filter { $0.id.lane == .background }, to: background)
    }

    private func submit(_ operations: [DiskOperation], to thread: WorkerThread) {
        guard !operations.isEmpty else { return }
        let (executor, handedOver) = (executor, Clocks.monotonic())
        thread.submit({ executor.perform(operations, handedOverAt: handedOver) }, then: completed)
    }

    /// For files that do not belong to the log.
    package func runInBackground(
        _ work: @escaping @Sendable () throws -> Void, onFailure: @escaping (any Error) -> Void
    ) {
        background.submit({ Result(catching: work) }, then: { if case .failure(let error) = $0 { onFailure(error) } })
    }

    package func stop() {
        log.stop()
        background.stop()
    }
}
