package import CLinux

/// Takes the place of the kernel on one thread. See the module `WholeSimulation`.
package protocol SimulatedSystem: AnyObject, Sendable {
    /// Returns the result of a system call, or its negated errno.
    func perform(_ call: clinux_call, _ a: Int, _ b: Int, _ c: Int, _ d: Int) -> Int

    /// Suspends the calling task for a simulated time.
    func sleep(for duration: Duration) async throws

    /// The executor of the calling task.
    var executor: (any TaskExecutor)? { get }

    /// Reports that another thread uses an object of the simulation. Thread-safe.
    func noteUseFromOutside()
}

/// The simulation that the calling thread runs.
package enum CurrentSimulation {
    private final class Box {
        let system: any SimulatedSystem
        init(_ system: any SimulatedSystem) { self.system = system }
    }

    /// Nil if the thread makes real system calls.
    package static var system: (any SimulatedSystem)? {
        clinux_simulation_context().map { Unmanaged<Box>.fromOpaque($0).takeUnretainedValue().system }
    }

    /// Passes the system calls of this thread to `system` while `body` runs.
    package static func run(_ system: any SimulatedSystem, _ body: () -> Void) {
        let box = Unmanaged.passRetained(Box(system))
        clinux_set_simulation(
            { context, call, a, b, c, d in
                guard let context else { return 0 }
                let system = Unmanaged<Box>.fromOpaque(context).takeUnretainedValue().system
                return Int64(system.perform(call, Int(a), Int(b), Int(c), Int(d)))
            }, box.toOpaque())
        body()
        clinux_set_simulation(nil, nil)
        box.release()
    }
}
