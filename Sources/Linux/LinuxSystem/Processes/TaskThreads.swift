internal import CTaskThreads
internal import Synchronization

/// Threads for all tasks of a process, which start once and never end.
///
/// Dispatch starts a thread when it needs one, and at the limit on tasks it waits for that without end. A process whose children use up the
/// limit could then no longer stop them.
package enum TaskThreads {
    /// Call it once, before the first task.
    package static func start() throws(SystemError) {
        let error = ctaskthreads_start()
        guard error == 0 else {
            throw SystemError(Errno(rawValue: error), call: "pthread_create", subject: "at the limit on tasks")
        }
    }

    package static var areRunning: Bool { ctaskthreads_are_running() == 1 }

    /// Runs blocking work that could not get a thread of its own. Each caller may have one such job at a time. Returns
    /// false if the threads are not running.
    package static func lend(to work: @escaping @Sendable () -> Void) -> Bool {
        if areRunning { Task.detached { work() } }
        return areRunning
    }

    /// Takes the place of the standard library's sleep, which always uses Dispatch.
    package static func sleep(for duration: Duration) async throws {
        let sleeper = Sleeper()
        let (seconds, attoseconds) = min(max(duration, .zero), .seconds(100 * 365 * 86_400)).components
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                sleeper.continuation.withLock { $0 = continuation }
                guard !Task.isCancelled else { return sleeper.wake(.failure(CancellationError())) }
                let nanoseconds = seconds * 1_000_000_000 + attoseconds / 1_000_000_000
                ctaskthreads_call_after(nanoseconds, Unmanaged.passRetained(sleeper).toOpaque()) { context in
                    if let context { Unmanaged<Sleeper>.fromOpaque(context).takeRetainedValue().wake(.success(())) }
                }
            }
        } onCancel: {
            sleeper.wake(.failure(CancellationError()))
        }
    }
}

private final class Sleeper: Sendable {
    let continuation = Mutex<CheckedContinuation<Void, any Error>?>(nil)

    func wake(_ result: Result<Void, any Error>) { continuation.withLock { $0.take() }?.resume(with: result) }
}
