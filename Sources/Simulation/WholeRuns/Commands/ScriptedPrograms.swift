internal import ChildPrograms
internal import ClientCommands
internal import Coordination
internal import Holdfast
internal import LinuxSystem
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The programs of one command of a script. Each exits at once with the code that the script gives it, or runs until a signal.
final class ScriptedPrograms: ProgramLauncher {
    struct Run: Sendable {
        let start: ProgramStart
        let code: Int32?
        let began: Duration

        var input: String { start.input?.string ?? "" }

        /// A variable, without its prefix `HOLDFAST_`.
        subscript(name: String) -> String { start.variables["HOLDFAST_" + name] ?? "" }

        func number(_ name: String) -> Int64 { Int64(self[name]) ?? -1 }

        /// The last token in `HOLDFAST_FENCE`.
        var token: Int64? { self["FENCE"].split(separator: " ").last.flatMap { FencingToken(String($0)) }?.number }
    }

    private struct Process: ChildlessProcess {
        let code: Int32?
        let capturesOutput: Bool
        let listing: [UInt8]
        let end = AsyncStream.makeStream(of: Never.self)

        func handles(_ signal: Signal) -> Bool { false }

        func send(_ signal: Signal, to receivers: SignalReceivers) { dismiss() }

        func dismiss() { end.continuation.finish() }

        func output() -> [UInt8] { capturesOutput ? ScriptedPrograms.output : [] }

        /// Returns the output in pieces of varying length.
        func output(at offset: Int, atMost count: Int) -> [UInt8] {
            Array(listing.dropFirst(offset).prefix(min(count, 1 + offset % 97)))
        }

        func exitCode() async -> Int32 {
            if let code { return code }
            await withoutCancellation { for await _ in end.stream {} }
            return 143
        }
    }

    /// What each program prints.
    static let output = Array("result\n".utf8)

    let signals = SignalHandler()
    let runs = Guarded<[Run]>([])
    /// What the program of `feed verify` prints.
    let listing = Guarded<[UInt8]>([])
    /// Whether a fault has made a request of the command fail.
    let hasMetFault = Guarded(false)
    /// The moment of the last start or stop, until which the session must have lasted.
    let lastMoment = Guarded(0)
    private let worker: Worker
    private let exitCode: @Sendable (Run) -> Int32?

    init(_ worker: Worker, exitCode: @escaping @Sendable (Run) -> Int32?) {
        (self.worker, self.exitCode) = (worker, exitCode)
    }

    var broadcast: Broadcast { .absent }

    func start(_ start: ProgramStart) -> any SupervisedProcess {
        let now = worker.host.now
        let run = Run(start: start, code: exitCode(Run(start: start, code: nil, began: now)), began: now)
        runs.change { $0.append(run) }
        recordMoment()
        return Process(
            code: run.code, capturesOutput: start.capturesOutput, listing: start.spoolsOutput ? listing.value : [])
    }

    func suspendThisProcess() {}

    func wait(until isReached: ([Run]) -> Bool) async throws {
        while !isReached(runs.value) { try await worker.client.clock.sleep(for: .milliseconds(50)) }
    }

    /// Sends SIGTERM to the command.
    func stop() {
        recordMoment()
        _ = signals.report(.terminate)
    }

    private func recordMoment() { lastMoment.change { [now = worker.beginWindow().history?.now] in $0 = now ?? 0 } }
}

extension CommandScript {
    /// How long a command with programs may take without a fault.
    private static let timeMax = Duration.seconds(20)

    /// Runs a command with programs, which must exit with `code`, and returns their runs.
    ///
    /// The session outlasts the faults. The script ends early if it is lost all the same, or if a request fails.
    func supervise(
        _ arguments: [String], code: Int32, variables: [String: String] = [:],
        programs exitCode: @escaping @Sendable (ScriptedPrograms.Run) -> Int32?,
        meanwhile: @escaping @Sendable (ScriptedPrograms) async throws -> Void = { _ in }
    ) async throws -> [ScriptedPrograms.Run] {
        let (programs, calm) = (ScriptedPrograms(worker, exitCode: exitCode), Calm(worker))
        // The TTL identifies the leases of this command.
        let seconds = arguments[0] == "watch" ? nil : 100 + workload.lastNumber.next()
        var call = CommandLineCall(
            arguments + (seconds.map { ["--ttl=\($0)"] } ?? []) + ["--", "program"], formats: [.simple]
        ) { _, _ in nil }
        call.programs = programs
        let result = try await withThrowingTaskGroup(of: CommandOutput?.self) { [call] race in
            race.addTask { try await run(call, variables: variables) }
            race.addTask {
                try await meanwhile(programs)
                try await worker.client.clock.sleep(for: Self.timeMax)
                return nil
            }
            race.addTask {
                try await worker.client.clock.sleep(for: Self.timeMax)
                return nil
            }
            defer { race.cancelAll() }
            return try await race.next() ?? nil
        }
        guard !programs.hasMetFault.value, result?.cause?.code != .compacted,
            result == nil
                ? calm.holds : seconds.map({ hadOneSession(of: $0, until: programs.lastMoment.value) }) ?? true
        else { throw earlyEnd }
        require(
            result?.code == code,
            "`\(arguments.joined(separator: " "))` \(result.map { "exits with \($0.code): \($0.errors)" } ?? "does not end") after \(programs.runs.value.count) programs"
        )
        return programs.runs.value
    }

    private func hadOneSession(of seconds: Int, until moment: Int) -> Bool {
        let leases = Set(
            window.applied.compactMap { command, _ -> MVCC.LeaseID? in
                switch command {
                case .grantLease(let lease, let time): time.wholeSeconds == seconds ? lease : nil
                case .registry(.hold(.take(let take)), _):
                    take.timeToLive?.wholeSeconds ?? 0 == seconds ? take.lease : nil
                default: nil
                }
            })
        return leases.count <= 1 && leases.allSatisfy { moment == 0 || window.history?.lease($0, at: moment) != nil }
    }
}
