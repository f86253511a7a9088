internal import Bytes
public import LinuxSystem
internal import Synchronization

/// A thread that runs work for an event loop, in order, and returns each result to the loop.
///
/// Use this object only on the loop's thread. The loop wakes the thread only if it sleeps, and the thread wakes the loop only for the first of a
/// batch of results: waking an idle core costs about 24 µs each way.
public final class WorkerThread {
    private let handle: LoopHandle
    private let inbox: WorkerInbox
    private var thread: SystemThread?

    /// The number of submitted jobs whose results have not been returned yet.
    public private(set) var outstanding = 0

    /// The name has at most 15 bytes and is visible in system tools. With `hasLowPriority` the thread runs at low priority, so that it does not slow down the loop.
    public init(name: String, hasLowPriority: Bool = false, for loop: EventLoop) throws(SystemError) {
        handle = loop.handle
        let inbox = try WorkerInbox()
        self.inbox = inbox
        thread = try SystemThread(name: name, hasLowPriority: hasLowPriority) { inbox.run() }
    }

    deinit { stop() }

    /// Runs `work` on the thread, then `completion` with its result on the loop.
    public func submit<Output: Sendable>(
        _ work: @escaping @Sendable () -> Output, then completion: @escaping (Output) -> Void
    ) {
        invariant(thread != nil, "a stopped worker is given no work")
        outstanding += 1
        let job = WorkerJob(work, completion)
        let owner = LoopConfined(Weak(self), to: handle)
        let handle = handle
        inbox.add {
            job.runWork()
            handle.post {
                owner.value.worker?.outstanding -= 1
                job.complete()
            }
        }
    }

    /// Waits until all submitted work has run, and ends the thread. The loop handles the results in its next turn.
    public func stop() {
        guard let ended = thread.take() else { return }
        inbox.close()
        ended.join()
    }

    /// Returns at once. The thread ends when all submitted work has run.
    public func abandon() {
        guard thread.take() != nil else { return }
        inbox.add { SystemThread.detachCurrent() }
        inbox.close()
    }

    private struct Weak {
        weak var worker: WorkerThread?
        init(_ worker: WorkerThread) { self.worker = worker }
    }
}

/// A piece of work for a worker thread, and its result.
///
/// Unchecked, because locks order the accesses: the worker writes `output` before it locks the loop's queue, and the loop reads it afterwards. Only
/// the loop uses and releases `completion`, which may hold objects that belong to the loop's thread.
final class WorkerJob<Output: Sendable>: @unchecked Sendable {
    private let work: @Sendable () -> Output
    private var completion: ((Output) -> Void)?
    private var output: Output?

    init(_ work: @escaping @Sendable () -> Output, _ completion: @escaping (Output) -> Void) {
        self.work = work
        self.completion = completion
    }

    func runWork() { output = work() }

    func complete() {
        guard let output, let completion else { unreachable("a job completes once, after its work") }
        self.completion = nil
        self.output = nil
        completion(output)
    }
}

/// The queue of a worker thread.
final class WorkerInbox: Sendable {
    private struct State {
        var jobs: [@Sendable () -> Void] = []
        var isSleeping = false
        var isClosed = false
    }

    private let state = Mutex(State())
    private let bell: EventCounter

    init() throws(SystemError) { bell = try EventCounter(.blocking) }

    func add(_ job: @escaping @Sendable () -> Void) {
        wakeIfNeeded { $0.jobs.append(job) }
    }

    /// Makes the thread end after it has run all queued work.
    func close() {
        wakeIfNeeded { $0.isClosed = true }
    }

    /// The main function of the thread.
    func run() {
        while true {
            let (batch, isOver) = state.withLock { state -> ([@Sendable () -> Void], Bool) in
                if state.jobs.isEmpty {
                    state.isSleeping = !state.isClosed
                    return ([], state.isClosed)
                }
                var taken: [@Sendable () -> Void] = []
                swap(&taken, &state.jobs)
                return (taken, false)
            }
            if isOver { return }
            if batch.isEmpty { bell.take() }
            for job in batch { job() }
        }
    }

    private func wakeIfNeeded(_ change: (inout sending State) -> Void) {
        let mustRing = state.withLock { state in
            change(&state)
            let wasSleeping = state.isSleeping
            state.isSleeping = false
            return wasSleeping
        }
        if mustRing { bell.ring() }
    }
}
