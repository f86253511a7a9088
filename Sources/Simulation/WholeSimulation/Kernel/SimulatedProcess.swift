internal import Determinism
internal import LinuxSystem
internal import Simulation

/// A process of a simulated machine, and the executor of its tasks.
///
/// A killed process is not removed. It loses its sockets and files at once, all its further system calls fail, and its
/// task is cancelled. So it has no more effect, and still frees its memory.
///
/// Unchecked `Sendable`: only the kernel's thread uses it, except for ``enqueue(_:)``.
final class SimulatedProcess: TaskExecutor, @unchecked Sendable {
    let kernel: Kernel
    let machine: Machine
    let id: Int
    private(set) var isDead = false
    var threads: [SimulatedThread] = []
    /// Nil once it has ended.
    var task: Task<Void, Never>?
    /// Signals that have not been read.
    var signals: [Signal] = []
    /// Jobs that became ready during a pause.
    var parkedJobs: [Kernel.ReadyJob] = []
    private var pauses = 0
    private(set) var timesPaused = 0
    private var isAbandoned = false
    /// How often cancelled tasks have tried to sleep at one instant.
    private var cancelledSleeps = (at: Instant(nanoseconds: 0), count: 0)

    /// More mean that a loop ignores its cancellation. It never suspends, so the kernel cannot stop it.
    private static let cancelledSleepsMax = 100_000

    init(on machine: Machine, of kernel: Kernel) { (self.kernel, self.machine, id) = (kernel, machine, kernel.newID()) }

    var isPaused: Bool { pauses > 0 || isAbandoned }

    /// Whether a thread or the task has not ended.
    var isRunning: Bool { task != nil || !threads.isEmpty }

    @discardableResult
    func startThread(_ body: @escaping () -> Void) -> SimulatedThread {
        let thread = SimulatedThread(id: kernel.newID(), of: self, body)
        kernel.threads[thread.id] = thread
        threads.append(thread)
        kernel.wake(thread)
        return thread
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        guard CurrentSimulation.system === kernel else {
            // The run fails, or has ended. The task continues on another thread, so that it can end.
            kernel.noteUseFromOutside()
            try? DetachedThread.start(name: "escaped") { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
            return
        }
        kernel.enqueue(Kernel.ReadyJob(job: job, process: self))
    }

    /// Fails the run, and never runs this process again, because it might not end. Its memory is lost.
    func abandon(for escape: Escape) {
        kernel.violate(.h6, "\(machine.name): \(escape.advice)")
        isAbandoned = true
    }

    // MARK: Faults

    func pause() { if !isDead { (pauses, timesPaused) = (pauses + 1, timesPaused + 1) } }

    func resume() {
        guard pauses > 0 else { return }
        pauses -= 1
        if pauses == 0 { wakeAll() }
    }

    func send(_ signal: Signal) {
        signals.append(signal)
        for descriptor in kernel.descriptors.all(of: self) where descriptor is SignalSource { descriptor.changed() }
    }

    /// - Parameter isSilent: whether the peers of its connections learn nothing, as after a power loss.
    func kill(isSilent: Bool = false) {
        guard !isDead else { return }
        (isDead, pauses) = (true, 0)
        for descriptor in kernel.descriptors.all(of: self) { descriptor.release(isSilent: isSilent) }
        wakeAll()
        task?.cancel()
    }

    private func wakeAll() {
        for thread in threads { kernel.wake(thread) }
        for job in parkedJobs { kernel.enqueue(job) }
        parkedJobs = []
    }

    // MARK: Sleeping

    /// A task that sleeps. Unchecked `Sendable`: only the kernel's thread uses it.
    private final class Sleeper: @unchecked Sendable {
        var continuation: CheckedContinuation<Void, Never>?
        func wake() { continuation.take()?.resume() }
    }

    /// Suspends the calling task for a time by the clock of this machine.
    func sleep(for duration: Duration) async throws {
        let end = machine.clock.boottime(at: kernel.now) + min(max(duration, .zero), .seconds(1 << 30))
        if Task.isCancelled {
            cancelledSleeps = (kernel.now, cancelledSleeps.at == kernel.now ? cancelledSleeps.count + 1 : 1)
            if cancelledSleeps.count > Self.cancelledSleepsMax {
                abandon(for: .ignoredCancellation)
                await Task.yield()
            }
        }
        repeat {
            try Task.checkCancellation()
            let sleeper = Sleeper()
            await withTaskCancellationHandler {
                await withCheckedContinuation { continuation in
                    sleeper.continuation = continuation
                    let late = Duration.nanoseconds(kernel.wakeDelay.draw(&kernel.random))
                    // The machine's clock may be fast: wake a little early, and look.
                    let left = max(end - machine.clock.boottime(at: kernel.now), .zero)
                    kernel.schedule(after: (left > .milliseconds(100) ? left * 9 / 10 : left) + late) { sleeper.wake() }
                }
            } onCancel: {
                sleeper.wake()
            }
            try Task.checkCancellation()
        } while machine.clock.boottime(at: kernel.now) < end
    }
}
