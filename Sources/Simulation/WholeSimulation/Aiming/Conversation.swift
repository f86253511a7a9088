internal import Determinism

/// The calls of one workload in one process. An aimed fault hits these, and leaves the other workloads alone.
final class Conversation {
    /// A time in which requests are lost.
    struct Cut {
        private let aim: AimedFaults.Aim?
        private let end: Instant

        init(by aim: AimedFaults.Aim? = nil, until end: Instant = Instant(nanoseconds: 0)) {
            (self.aim, self.end) = (aim, end)
        }

        func isActive(at now: Instant) -> Bool { aim?.isOver == false && now < end }
    }

    /// The longest TTL that a fault waits out. A longer lease would outlast the fault.
    static let timeToLiveMax = Duration.seconds(6)

    let workload: String
    let process: SimulatedProcess
    let client: ClientService
    /// The TTL of the workload's last short lease; nil if it has had none.
    var timeToLive: Duration?
    var cut = Cut()
    var renewalCut = Cut()
    /// Until then no fault is aimed at the workload, so that it can recover and reach its next points.
    private(set) var restsUntil = Instant(nanoseconds: 0)
    private(set) var pauses = 0

    init(of workload: String, in process: SimulatedProcess, of client: ClientService) {
        (self.workload, self.process, self.client) = (workload, process, client)
    }

    func rest(after fault: Duration) { restsUntil = process.kernel.now + fault * 1.5 }

    /// Keeps the calling task from running, as a busy machine does. So a cancellation does not end this; the end of the fault does.
    func pauseTask(for time: Duration, _ aim: AimedFaults.Aim, rests: Bool = true) async {
        if rests { rest(after: time) }
        pauses += 1
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            var waiting = Optional(continuation)
            let resume: () -> Void = { waiting.take()?.resume() }
            aim.cleanups.append(resume)
            process.kernel.schedule(after: time, resume)
        }
        pauses += 1
    }
}
