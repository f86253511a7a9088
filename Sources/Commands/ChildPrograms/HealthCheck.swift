#if Mutations
    internal import Mutations
#endif

internal import Holdfast
internal import LinuxSystem

/// A shell command that says by its exit code whether a program works.
package struct HealthCheck: Sendable {
    struct Failure: Error, CustomStringConvertible { var description: String }

    package var command: String
    /// Between the starts of two checks. One that takes longer has failed.
    package var interval = Duration.seconds(5)
    /// So many in a row make the program unhealthy.
    package var failures = 3
    /// Further time that the program has for its first success.
    package var startTime = Duration.zero

    package init(_ command: String) { self.command = command }

    /// Checks until the task is cancelled, and reports each change: nil for healthy, otherwise the cause. A program that is stopping or has ended is not checked.
    func follow(by runner: ProgramRunner, variables: [String: String], _ report: (String?) throws -> Void) async throws
    {
        let clock = HoldfastClock()
        let startEnd = clock.now + startTime + interval * failures
        var (isHealthy, failed) = (Bool?.none, 0)
        var last = clock.now
        while true {
            // A service should be listed soon after it is ready.
            try await clock.sleep(until: last + (isHealthy == nil ? min(interval, .milliseconds(500)) : interval))
            last = clock.now
            guard runner.checksHealth else { continue }
            let failure = await check(by: runner.launcher, variables: variables)
            try Task.checkCancellation()
            failed = failure == nil ? 0 : failed + 1
            #if Mutations
                if failed > 0, isHealthy == true, hasMutation(.ignoresFailedHealthCheck) { continue }
            #endif
            if let failure {
                guard failed >= failures, isHealthy ?? (clock.now >= startEnd), runner.checksHealth else {
                    continue
                }
                isHealthy = false
                try report(
                    "the health check has failed \(failed == 1 ? "once" : "\(failed) times in a row"): \(failure)")
            } else if isHealthy != true {
                isHealthy = true
                try report(nil)
            }
        }
    }

    /// Returns why it has failed.
    private func check(by launcher: any ProgramLauncher, variables: [String: String]) async -> String? {
        // Standard output belongs to the program.
        let start = ProgramStart(
            command: ["/bin/sh", "-c", "exec >/dev/null; \(command)"], variables: variables, input: [])
        do {
            let process = try launcher.start(start)
            return try await withThrowingTaskGroup(of: String?.self) { race in
                race.addTask {
                    let code = try await Supervisor(nil, grace: .zero).supervise(process).code
                    return code == 0 ? nil : "it exited with code \(code)"
                }
                race.addTask {
                    try await HoldfastClock().sleep(for: interval)
                    return "it took longer than its interval"
                }
                defer { race.cancelAll() }
                return try await race.next() ?? nil
            }
        } catch {
            return "\(error)"
        }
    }
}
