// `Task.sleep` of Swift 6.3 bypasses the runtime's hooks, but asks the task's executor first. That protocol is
// experimental.
#if compiler(>=6.3) && compiler(<6.4)
    @_spi(ExperimentalScheduling) internal import _Concurrency
    internal import LinuxSystem

    extension SimulatedProcess: SchedulingExecutor {
        func enqueue<C: Clock>(_ job: consuming ExecutorJob, after delay: C.Duration, tolerance: C.Duration?, clock: C)
        {
            if CurrentSimulation.system === kernel { abandon(for: .realTimer) }
            enqueue(job)
        }
    }
#endif
