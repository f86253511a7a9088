internal import CLinux
internal import CSimulation
internal import Determinism
internal import LinuxSystem
internal import Simulation
internal import Synchronization

/// The machines of a run, with their processes, threads and tasks, on one real thread. A seed decides what runs next.
///
/// A thread runs until it makes a system call that waits, and a task until it suspends. Time advances only when no task
/// is ready.
///
/// Unchecked `Sendable`: only the thread in ``run(until:)`` uses it, except for ``noteUseFromOutside()``.
final class Kernel: @unchecked Sendable {
    private enum Event {
        /// Resumes a thread, but only if it is still in the wait with this number.
        case resume(SimulatedThread, wait: Int)
        case action(() -> Void)
    }

    struct ReadyJob {
        let job: UnownedJob
        let process: SimulatedProcess
    }

    private(set) var now = Instant(nanoseconds: FaultPlan.firstNanoseconds)
    var trace: Trace
    var counters = Counters()
    private(set) var violations: [Violation] = []
    var network: SimulatedNetwork
    /// The random stream for the order of threads and tasks, and for the latency of disks.
    var random: SplitMix64
    /// The time until a thread runs after it was woken.
    let wakeDelay: DelayDistribution
    /// The send and receive buffers of one direction of a connection together.
    let socketBufferBytes: Int
    /// Until when some connection waits for a retransmission.
    var stalledUntil = Instant(nanoseconds: 0)
    private(set) var machines: [Machine] = []
    /// The process whose thread or task runs.
    private(set) var process: SimulatedProcess?
    private(set) var thread: SimulatedThread?
    var descriptors = DescriptorTable()
    /// Threads that have not ended, by their ID.
    var threads: [Int: SimulatedThread] = [:]
    /// Makes the tap for a connection to this port, if it needs one.
    var makeTap: (_ port: UInt16) -> (any StreamTap)? = { _ in nil }

    /// The machines behind a name that is not that of a machine.
    var names: [String: () -> [Machine]] = [:]
    /// The machines that get the connections to an address that is not that of a machine, in turn and whatever their health.
    var balancers: [UInt32: [Machine]] = [:]

    private var events = EventQueue<Event>()
    private var jobs: [ReadyJob] = []
    private var lastID = 0
    private let wasUsedFromOutside = Atomic(false)

    /// Maximum number of jobs at one instant. More mean that a task loops without waiting.
    private static let jobsPerInstantMax = 1_000_000

    init(_ options: RunOptions, trace: Trace) {
        self.trace = trace
        random = .stream(.kernel, of: options.seed)
        var links = options.baseline.network
        // TCP hides duplicates and repairs the order.
        (links.duplication, links.isOrdered) = (.never, false)
        if options.has(.damagedFrames) { links.corruption = Odds(perMillion: 5_000) }
        network = SimulatedNetwork(
            nodes: SimulatedNetwork.nodesMax, options: links, seed: SplitMix64.seed(of: .network, options.seed))
        wakeDelay = DelayDistribution(minimum: 2_000, mean: random.pick([5_000, 50_000, 50_000, 1_000_000]))
        socketBufferBytes = random.pick([4 << 10, 64 << 10, 1 << 20])
    }

    func newID() -> Int {
        lastID += 1
        return lastID
    }

    func add(_ machine: Machine) { machines.append(machine) }

    func log(_ text: @autoclosure () -> String) { trace.log(now.nanoseconds, text()) }

    /// Only the first violation counts: later ones are usually its consequences.
    func violate(_ invariant: Invariant, _ finding: String) {
        guard violations.isEmpty else { return }
        violations.append(Violation(invariant, at: now.nanoseconds, finding))
        log("violated: \(violations[0])")
        trace.record(TraceEvent(now.nanoseconds, .violated))
    }

    // MARK: Scheduling

    /// The action runs outside all processes.
    func schedule(at due: Instant, _ action: @escaping () -> Void) {
        events.insert(.action(action), due: max(due, now))
    }

    func schedule(after delay: Duration, _ action: @escaping () -> Void) { schedule(at: now + delay, action) }

    func enqueue(_ job: ReadyJob) { jobs.append(job) }

    /// Lets a waiting thread continue, after the time that waking takes.
    func wake(_ thread: SimulatedThread) {
        guard thread.isWaiting, !thread.isWoken else { return }
        thread.isWoken = true
        let delay = UInt64(wakeDelay.draw(&random)) + thread.process.machine.stepNanoseconds
        events.insert(.resume(thread, wait: thread.waits), due: Instant(nanoseconds: now.nanoseconds + delay))
    }

    /// Blocks the running thread until it is woken or the deadline passes. It may return earlier.
    func wait(_ thread: SimulatedThread, until deadline: Instant?) {
        thread.isWaiting = true
        if let deadline {
            let late = UInt64(wakeDelay.draw(&random))
            events.insert(.resume(thread, wait: thread.waits), due: Instant(nanoseconds: deadline.nanoseconds + late))
        }
        thread.suspend()
    }

    /// Runs until the condition holds. Returns false if nothing can happen any more before that.
    func run(until isDone: () -> Bool) -> Bool {
        var jobsAtThisInstant = 0
        while !isDone() {
            checkUseFromOutside()
            if !jobs.isEmpty {
                jobs.swapAt(random.draw(below: jobs.count), jobs.count - 1)
                let job = jobs.removeLast()
                jobsAtThisInstant += 1
                guard jobsAtThisInstant <= Self.jobsPerInstantMax else {
                    violate(.h6, "\(job.process.machine.name): \(Escape.busyLoop.advice)")
                    return false
                }
                run(job)
                continue
            }
            guard let (due, event) = events.popFirst(dueBy: Instant(nanoseconds: .max)) else { return false }
            if due > now { (now, jobsAtThisInstant) = (due, 0) }
            counters[.events] += 1
            switch event {
            case .resume(let thread, let wait): if thread.waits == wait { run(thread) }
            case .action(let action): action()
            }
        }
        return true
    }

    /// Fails the run if another thread has resumed a task or used a client.
    func checkUseFromOutside() {
        if wasUsedFromOutside.load(ordering: .relaxed) { violate(.h6, Escape.otherThread.advice) }
    }

    private func run(_ ready: ReadyJob) {
        guard !ready.process.isPaused else { return ready.process.parkedJobs.append(ready) }
        process = ready.process
        _ = csimulation_take_escape()
        ready.job.runSynchronously(on: ready.process.asUnownedTaskExecutor())
        if let escape = Escape(csimulation_take_escape()) { ready.process.abandon(for: escape) }
        process = nil
    }

    private func run(_ next: SimulatedThread) {
        guard !next.process.isPaused else { return next.isWoken = false }
        (next.isWaiting, next.isWoken) = (false, false)
        next.waits += 1
        counters[.steps] += 1
        (process, thread) = (next.process, next)
        let hasEnded = next.resume()
        (process, thread) = (nil, nil)
        guard hasEnded else { return }
        threads[next.id] = nil
        next.process.threads.removeAll { $0 === next }
        if let joiner = next.joiner.take() { wake(joiner) }
    }

    /// Drops all references, so that the memory of the run is freed.
    func dissolve() {
        for machine in machines { machine.dissolve() }
        descriptors.dissolve()
        (events, jobs, threads, machines, makeTap) = (EventQueue(), [], [:], [], { _ in nil })
    }
}

extension Kernel: SimulatedSystem {
    var executor: (any TaskExecutor)? { process }

    func noteUseFromOutside() { wasUsedFromOutside.store(true, ordering: .relaxed) }

    func sleep(for duration: Duration) async throws {
        guard let process else { return }
        try await process.sleep(for: duration)
    }

    func perform(_ call: clinux_call, _ a: Int, _ b: Int, _ c: Int, _ d: Int) -> Int {
        do throws(CallFailure) {
            return try carryOut(call, a, b, c, d)
        } catch {
            return -Int(error.errno.rawValue)
        }
    }
}

/// Why a system call fails.
struct CallFailure: Error {
    let errno: Errno
    init(_ errno: Errno) { self.errno = errno }
}
