internal import ClientCommands
internal import Holdfast
internal import LinuxSystem
internal import ResponseChecks
internal import ServerCommands
internal import Simulation
internal import Workloads

/// K10: runs commands of `holdfast` as short-lived clients, and compares their output and exit code with the model.
final class CommandWorkload: ModelWorkload {
    /// The codes of errors that the checker of responses judges.
    private static let outages = [
        "timed out", "unavailable", "exhausted", "cancelled", "session expired", "OPID_FORGOTTEN", "APPLIED", "denied",
        "LIMIT: the quota", "unsupported",
    ]

    /// An import that an outage has stopped.
    private static let interruption = "rows are done, and more may be"

    let host: WorkloadHost
    /// The commands that have not ended.
    private let running = Guarded<[[String]]>([])
    let draw = CallParameters(prefix: "commands/")

    init(_ host: WorkloadHost) { self.host = host }

    func prepare(_ client: HoldfastClient) async throws {
        var policy = NamePolicy(comparing: ["ascii-lowercase"])
        (policy.indexesOwners, policy.claimsPerOwnerMax) = (true, 3)
        try await retryPreparation { try await client.uniqueNames(in: Self.namespace).define(policy) }
    }

    func work(_ worker: Worker) async throws {
        try await worker.makeCalls(every: .milliseconds(750)) {
            switch worker.draw(below: 25) {
            case 0..<8: try await run(onKeys(worker), worker)
            case 8..<11: try await run(onLeases(worker), worker)
            case 11..<14: try await run(onNames(worker), worker)
            case 14..<18: try await run(onTopics(worker), worker)
            case 18..<20: try await repeatWrite(worker)
            case 20: try await runScript(worker)
            default: try await runOthers(worker)
            }
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        draw.checkUnapplied(client, host)
        return running.value.first.map { (.command, "`\($0.joined(separator: " "))` has not ended") }
    }

    /// Runs the command in one of its formats. Returns nil after an outage.
    @discardableResult
    func run(_ call: CommandLineCall, _ worker: Worker, variables: [String: String] = [:], since earlier: Window? = nil)
        async throws -> CommandOutput?
    {
        let window = earlier ?? worker.beginWindow()
        let result = try await execute(call, in: worker.pick(call.formats + call.formats.prefix(1)), worker, variables)
        let (code, errors) = (result.code, result.errors)
        let summary =
            "`\(call.arguments.map { $0.prefix(40) }.joined(separator: " "))` exits with \(code) in \(result.format): \(result.output.prefix(600).debugDescription), \(errors.debugDescription)"
        // In other formats the output says that a comparison has failed.
        if code == 1, call.changesData, result.format == .simple || result.output.isEmpty {
            let isUnchanged = errors.contains("Nothing was changed")
            if isUnchanged {
                draw.forbid(call.arguments.joined() + call.input, except: call.compared.joined())
            }
            worker.expect(.command, in: window, summary) { _ in
                isUnchanged || errors.contains("may have been applied") || errors.contains("APPLIED")
                    || errors.contains("Only some of the permissions were changed")
            }
        }
        let isOutage =
            Self.outages.contains { errors.contains(": \($0)") } || errors.contains(Self.interruption)
        guard code != 1 || !isOutage else {
            host.logFailure(HoldfastError(.unavailable, .unknown, summary))
            return nil
        }
        // A command rejects an interval without keys.
        if code == 2, call.arguments.count > 2, call.arguments[1] == call.arguments[2] { return result }
        guard window.history != nil, let endings = call.endings(window, result) else { return result }
        let isAdmitted = endings.contains { $0.admits(result) }
        let expected = (isAdmitted ? [] : endings.suffix(3)).map {
            "\($0.code): \($0.output?.prefix(200).debugDescription ?? "") \($0.values(result.format).sorted { $0.key < $1.key }.map { "\($0)=\($1.prefix(40))" })"
        }
        worker.expect(.command, in: window, "\(summary); the model has \(expected)") { _ in isAdmitted }
        return result
    }

    private func execute(
        _ call: CommandLineCall, in format: CommandOutput.Format, _ worker: Worker, _ variables: [String: String]
    ) async throws -> CommandOutput {
        let environment = variables.merging(worker.commandEnvironment) { $1 }
        let streams = Guarded((output: [UInt8](), errors: [UInt8]()))
        let console = Console(
            write: { [linesMax = call.linesMax(format)] bytes, stream in
                streams.change { streams in
                    func isRead(_ output: [UInt8]) -> Bool { output.count { $0 == UInt8(ascii: "\n") } < linesMax }
                    if stream != .output {
                        streams.errors += bytes
                    } else if isRead(streams.output) {
                        streams.output += bytes
                    }
                    return isRead(streams.output)
                }
            }, readInput: { [input = call.input] in Array(input.utf8) }, isTerminal: { _ in false },
            readSecret: { _ in nil })
        running.change { $0.append(call.arguments) }
        defer { running.change { all in _ = all.firstIndex(of: call.arguments).map { all.remove(at: $0) } } }
        let code = await ClientProgram(
            console: console, environment: environment, others: ProgramCommands(program: "holdfast").entries
        ).run(call.arguments + (format == .simple ? [] : ["-w", format.rawValue]))
        try Task.checkCancellation()
        return CommandOutput(
            format, code: code, output: streams.value.output, errors: streams.value.errors, isStream: call.isStream)
    }
}

extension Worker {
    /// The variables with which a command uses the cluster and the user of this client.
    var commandEnvironment: [String: String] {
        var environment = ["HOLDFAST_ENDPOINTS": client.configuration.endpoints.joined(separator: ",")]
        environment["HOLDFAST_USER"] = client.configuration.user.map { "\($0.name):\($0.password)" }
        return environment
    }
}
