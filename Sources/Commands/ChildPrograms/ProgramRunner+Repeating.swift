#if Mutations
    internal import Mutations
#endif

package import Holdfast
internal import LinuxSystem

/// For the commands that run their program for each partition, item or batch.
extension ProgramRunner {
    /// A service manager may signal the program and this process together, and the program may be faster.
    private static let signalTime = Duration.milliseconds(100)

    /// Returns if the program exits with code 0, also after SIGTERM: that code says that the work is done.
    package func runToCompletion(in session: Session, variables: [String: String], input: [UInt8] = []) async throws {
        do {
            let ending = try await runProgram(in: session, variables: variables, input: input)
            #if Mutations
                if ending.code == 0, let error = ending.interruption, hasMutation(.ignoresSuccessAfterStop) {
                    throw error
                }
            #endif
            guard ending.code != 0 else { return }
            if let interruption = ending.interruption { throw interruption }
            if LifeCycle.stopSignals.contains(Signal(rawValue: ending.code - 128)) {
                try await session.client.clock.sleep(for: Self.signalTime)
            }
            throw Failure(program: settings.command[0], code: ending.code)
        } catch {
            // The caller tells a stop from a failure by the cancellation, which follows the signal.
            if stopSignal != nil { try await session.client.clock.sleep(for: .seconds(60)) }
            throw error
        }
    }

    /// Runs the program until it exits with 0 by itself. Each failure is reported, and followed by a pause that grows while the runs are short.
    ///
    /// - Parameter subject: for messages, such as `partition 3`.
    package func runUntilDone(_ subject: String, in session: Session, variables: [String: String]) async throws {
        let first = Backoff(from: .seconds(1), to: .seconds(30))
        var backoff = first
        while true {
            let start = HoldfastClock().now
            do {
                let ending = try await runProgram(in: session, variables: variables, input: [])
                if let interruption = ending.interruption { throw interruption }
                guard ending.code != 0 else { return }
                throw Failure(program: settings.command[0], code: ending.code)
            } catch {
                try Task.checkCancellation()
                #if Mutations
                    if error is Failure, hasMutation(.failedPartitionEndsMember) { throw error }
                #endif
                if .now - start > .seconds(60) { backoff = first }
                let pause = backoff.next()
                if stopSignal == nil {
                    let cause = (error as? HoldfastError)?.message ?? "\(error)"
                    note("\(subject): \(cause); starting it again in \(Int((pause / .seconds(1)).rounded(.up))) s")
                }
                try await session.client.clock.sleep(for: pause)
            }
        }
    }
}
