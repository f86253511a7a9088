internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// A sequence of commands on objects with a new name. No other client changes these objects, so each result is known in
/// advance.
///
/// The script throws at the first outage, because results are uncertain after that.
struct CommandScript: Sendable {
    let name: String
    let worker: Worker
    let workload: CommandWorkload
    let window: Window

    init(_ workload: CommandWorkload, _ worker: Worker) {
        (self.workload, self.worker, window) = (workload, worker, worker.beginWindow())
        name = "script-\(workload.lastNumber.next())"
    }

    /// Thrown after an outage, or if the state of the cluster does not allow the script.
    var earlyEnd: HoldfastError { HoldfastError(.unavailable, .unknown, "the commands for \(name) end early") }

    func require(_ holds: Bool, _ finding: @autoclosure () -> String) {
        worker.expect(.command, in: window, finding()) { _ in holds }
    }

    /// The keys that the model has now.
    func stored(_ range: MVCC.KeyRange) -> [MVCC.KeyValue] {
        window.history.map { $0.keys.list(range, at: $0.keys.last) } ?? []
    }

    @discardableResult
    func run(_ call: CommandLineCall, variables: [String: String] = [:]) async throws -> CommandOutput {
        guard let result = try await workload.run(call, worker, variables: variables, since: window) else {
            throw earlyEnd
        }
        return result
    }

    /// Runs a write that must succeed.
    func change(_ arguments: [String], input: String = "") async throws {
        var call = CommandLineCall(arguments, changesData: true) { _ in [.done()] }
        call.input = input
        try await run(call)
    }

    func expect(_ arguments: [String], _ ending: CommandLineCall.Ending) async throws {
        try await run(CommandLineCall(arguments) { _ in [ending] })
    }

    /// Runs a read that must succeed, and checks its JSON output with `agrees`.
    func read(_ arguments: [String], _ agrees: @escaping (CommandOutput) -> Bool) async throws {
        try await run(CommandLineCall(arguments, formats: [.json]) { agrees($1) ? [.done()] : [] })
    }

    /// Runs a read whose output must have this line, or must lack it.
    func expect(_ arguments: [String], line: String, isPrinted: Bool = true) async throws {
        try await run(
            CommandLineCall(arguments, formats: [.simple]) { _, result in
                result.output.split(separator: "\n").contains(line[...]) == isPrinted ? [.done()] : []
            })
    }
}
