internal import Bytes
internal import CSimulation

/// A thread of a simulated process. It has a stack of its own, so the code on it can block as it does on Linux.
final class SimulatedThread {
    let id: Int
    let process: SimulatedProcess
    /// A new thread waits for its first turn.
    var isWaiting = true
    /// Whether the end of its wait is scheduled.
    var isWoken = false
    /// The number of waits that have ended.
    var waits = 0
    var joiner: SimulatedThread?

    private var body: (() -> Void)?
    /// The stack of a thread that never ends is not freed: the runtime may have pointers into it.
    private var fiber: OpaquePointer?

    init(id: Int, of process: SimulatedProcess, _ body: @escaping () -> Void) {
        (self.id, self.process, self.body) = (id, process, body)
        fiber = csimulation_fiber_create(
            { context in
                guard let context else { return }
                let body = Unmanaged<SimulatedThread>.fromOpaque(context).takeUnretainedValue().body.take()
                body?()
            }, Unmanaged.passUnretained(self).toOpaque())
        invariant(fiber != nil, "there is memory for the stack of a simulated thread")
    }

    /// Runs the thread until it waits. Returns true if it has ended.
    func resume() -> Bool {
        let running = fiber
        guard csimulation_fiber_resume(running) == 1 else { return false }
        csimulation_fiber_destroy(fiber.take())
        return true
    }

    /// Only the thread itself calls this.
    func suspend() {
        let running = fiber
        csimulation_fiber_suspend(running)
    }
}
