internal import LinuxSystem
internal import Simulation

/// Keeps up to `jobs` worker processes busy until there is no work left, the time is over or the user interrupts.
///
/// Use it only on the program's first thread: workers end with the thread that started them.
final class WorkerPool {
    /// How a pool's work ended.
    enum Ending { case finished, timeIsOver, interrupted }

    /// Limit for ``WorkerProcess/silence()``. A worker that exceeds it is killed, and its run counts as failed.
    private static let secondsPerRunMax: UInt64 = 600
    private static let nanosecondsPerSecond: UInt64 = 1_000_000_000

    private let jobs: Int
    private let deadline: UInt64?
    private let progress: ProgressLine
    private let poll: EventPoll
    private let signals: SignalDescriptor
    private var workers: [UInt64: WorkerProcess] = [:]
    private var workersMade: UInt64 = 0

    init(jobs: Int, minutes: Int?, progress: ProgressLine) throws(SystemError) {
        self.jobs = jobs
        self.progress = progress
        deadline = minutes.map { Clocks.monotonic() + UInt64($0) * 60 * Self.nanosecondsPerSecond }
        poll = try EventPoll(eventsMax: 64)
        signals = try SignalDescriptor([.interrupt, .terminate, .hangup])
        try signals.withRaw { (raw) throws(SystemError) in try poll.add(raw, .readable, data: 0) }
    }

    deinit {
        for worker in workers.values { worker.kill() }
    }

    /// - Parameter changed: called after each round of reading reports.
    func run<Scheduler: WorkScheduler>(_ scheduler: inout Scheduler, changed: (borrowing Scheduler) -> Void)
        throws(SystemError)
        -> Ending
    {
        while true {
            while workers.count < jobs, let order = scheduler.nextOrder() { try start(order) }
            guard !workers.isEmpty else { return .finished }
            _ = try poll.wait(milliseconds: 100)
            if try signals.next() != nil { return .interrupted }
            for number in workers.keys.sorted() { try attend(number, &scheduler) }
            changed(scheduler)
            progress.show(scheduler.progress)
            if let deadline, Clocks.monotonic() >= deadline { return .timeIsOver }
        }
    }

    private func start(_ order: WorkerOrder) throws(SystemError) {
        let worker = try WorkerProcess(order)
        workersMade += 1
        workers[workersMade] = worker
        try worker.watch(with: poll, data: workersMade)
    }

    private func attend(_ number: UInt64, _ scheduler: inout some WorkScheduler) throws(SystemError) {
        guard let worker = workers[number] else { return }
        try receive(try worker.listen(), from: worker, &scheduler)
        if worker.silence() > Self.secondsPerRunMax * Self.nanosecondsPerSecond {
            try worker.end(.hung(seconds: Int(Self.secondsPerRunMax)))
        }
        guard let end = try worker.poll() else { return }
        try receive(end.received, from: worker, &scheduler)
        worker.stopWatching(with: poll)
        workers[number] = nil
        scheduler.ended(worker.order, lost: end.lost, rest: end.rest)
    }

    private func receive(
        _ lines: [WorkerLine], from worker: WorkerProcess, _ scheduler: inout some WorkScheduler
    ) throws(SystemError) {
        for line in lines {
            switch line {
            case .began: break
            case .reported(let report):
                if !scheduler.reported(report, of: worker.order) { try worker.end(.dismissed) }
            case .happened(let event): scheduler.happened(event)
            }
        }
    }
}
