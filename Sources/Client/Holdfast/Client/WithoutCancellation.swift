internal import LinuxSystem

/// Runs `body` to its end, although the calling task is cancelled. Unlike `Task { }`, it stays within a simulation.
package func withoutCancellation<Success: Sendable>(_ body: @escaping @Sendable () async -> Success) async -> Success {
    await Task(executorPreference: CurrentSimulation.system?.executor, operation: body).value
}
