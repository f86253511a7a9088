internal import ClientCommands
internal import Holdfast
internal import LinuxSystem
internal import ResponseChecks
internal import ServerCommands
internal import Simulation
internal import Workloads

/// K10: runs commands of `holdfast` as short-lived clients, and compares their output and exit code with the model.
final class CommandWorkload: ModelWorkload {
    /// The error codes that count as an outage. `ResponseChecker` checks that a fault explains them.
    private static let outages: Set<HoldfastError.Code> = [
        .timedOut, .unavailable, .resourceExhausted, .cancelled, .sessionExpired, .requestForgotten, .applied,
        .permissionDenied, .unsupported,
    ]

    /// The steps, each with its part of the table of commands, and as often as its weight says.
    private static let steps = CommandStep.all.flatMap { step in
        repeatElement((step: step, uses: CommandCoverage.table.filter(step.declared.contains)), count: step.weight)
    }

    let host: WorkloadHost
    /// The commands that have not ended.
    private let running = Guarded<[[String]]>([])
    let draw = CallParameters(prefix: "commands/")
    /// Numbers the scripts and their sessions.
    let lastNumber = Guarded(0)
    /// `alarm disarm --force` clears the alarms of all scripts, so only one of them may have any.
    let isDisarming = Guarded(false)

    init(_ host: WorkloadHost) { self.host = host }

    func prepare(_ client: HoldfastClient) async throws {
        host.log(CommandCoverage.traceLineOfDeclarations)
        var policy = NamePolicy(comparing: ["ascii-lowercase"])
        (policy.indexesOwners, policy.claimsPerOwnerMax) = (true, 3)
        try await retryPreparation { try await client.uniqueNames(in: Self.namespace).define(policy) }
    }

    func work(_ worker: Worker) async throws {
        try await worker.makeCalls(every: .milliseconds(750)) {
            let isRoot = worker.client.configuration.user == worker.root.configuration.user
            let canSave = canSaveSnapshot(worker)
            let permitted = Self.steps.filter { isRoot || !$0.step.needsRoot }
            let (step, uses) = worker.pick(permitted.filter { canSave || !$0.step.savesSnapshot })
            let (goal, window) = (uses.isEmpty ? nil : CommandGoal(worker.pick(uses)), worker.beginWindow())
            try await CommandGoal.$current.withValue(goal) { try await step.run(self, worker) }
            if let goal, goal.isOpen, window.history != nil {
                host.violate(.command, "a step declares `\(goal.use)`, and has not run it")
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
        let (window, calm) = (earlier ?? worker.beginWindow(), Calm(worker))
        let result = try await execute(call, in: worker.pick(call.formats + call.formats.prefix(1)), worker, variables)
        let (code, errors) = (result.code, result.errors)
        let summary =
            "`\(call.arguments.map { $0.prefix(40) }.joined(separator: " "))` exits with \(code) in \(result.format): \(result.output.prefix(600).debugDescription), \(errors.debugDescription)"
        // In other formats the output says that a comparison has failed.
        if code == 1, call.changesData, result.format == .simple || result.output.isEmpty {
            if errors.contains("Nothing was changed") {
                draw.forbid(call.arguments.joined() + call.input, except: call.compared.joined())
            }
            worker.expect(.command, in: window, summary) { _ in Self.statesOutcome(result) }
        }
        // A request is split only if it is not applied, and an attempt before the rejection may have had no response.
        let isUnsplit = result.cause.map { $0.isTooLarge && $0.outcome == .unknown } == true && !calm.holds
        if code == 1, let cause = result.cause, Self.outages.contains(cause.code) || cause.isQuota || isUnsplit {
            if window.history != nil, !call.agreesAfterOutage(result) { host.violate(.command, summary) }
            CommandGoal.current?.settle()
            host.logFailure(HoldfastError(.unavailable, .unknown, summary))
            return nil
        }
        // A command rejects an interval without keys.
        if code == 2, call.arguments.count > 2, call.arguments[1] == call.arguments[2] {
            CommandGoal.current?.settle()
            return result
        }
        guard window.history != nil, let endings = call.endings(window, result) else { return result }
        let isAdmitted = endings.contains { $0.admits(result) }
        let expected = (isAdmitted ? [] : endings.suffix(3)).map {
            "\($0.code): \($0.output?.prefix(200).debugDescription ?? "") \($0.values(result.format).sorted { $0.key < $1.key }.map { "\($0)=\($1.prefix(40))" })"
        }
        worker.expect(.command, in: window, "\(summary); the model has \(expected)") { _ in isAdmitted }
        return result
    }

    /// Whether the message of a write that has failed says what has become of the data, as the outcome of its error does.
    private static func statesOutcome(_ result: CommandOutput) -> Bool {
        let (errors, cause) = (result.errors, result.cause)
        let (isUnchanged, isInDoubt) = (
            errors.contains("Nothing was changed"), errors.contains("may have been applied")
        )
        guard let cause else { return isUnchanged || isInDoubt }
        if cause.code == .applied { return !isUnchanged }
        if result.isCauseWrapped, errors.contains("Only some of the permissions were changed") { return !isUnchanged }
        guard cause.outcome == .notApplied else { return isInDoubt && !isUnchanged }
        return !isInDoubt && (isUnchanged || (result.isCauseWrapped && errors.contains("Before that, ")))
    }

    private func execute(
        _ call: CommandLineCall, in format: CommandOutput.Format, _ worker: Worker, _ variables: [String: String]
    ) async throws -> CommandOutput {
        let settings = CommonSettings(for: call, in: format, worker)
        let streams = Guarded((output: [UInt8](), errors: [UInt8]()))
        let lines = Guarded(Array(call.input.utf8)[...])
        var console = Console(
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
            }, readInput: { [input = call.input] in Array(input.utf8) }, isTerminal: { _ in call.isAtTerminal },
            readSecret: { [passwords = settings.passwords] prompt in
                let user = prompt.split { " :".contains($0) }.first { passwords[String($0)] != nil }
                return user.flatMap { passwords[String($0)] }.map { Array($0.utf8) }
            },
            readLine: {
                lines.change { rest in
                    let line = rest.isEmpty ? nil : Array(rest.prefix { $0 != UInt8(ascii: "\n") })
                    rest = rest.dropFirst((line?.count ?? 0) + 1)
                    return line
                }
            })
        // A pipe may split the input anywhere.
        let partBytes = 1 + call.input.utf8.count / call.inputParts
        if call.inputParts > 1 {
            console.readArrived = {
                lines.change { rest in
                    defer { rest = rest.dropFirst(partBytes) }
                    return Array(rest.prefix(partBytes))
                }
            }
        }
        var program = ClientProgram(
            console: console, environment: variables.adding(settings.variables),
            others: ProgramCommands(program: "holdfast").entries)
        let ending = Guarded((cause: HoldfastError?.none, isWrapped: false))
        program.launcher = call.programs
        program.observer = { event in
            switch event {
            case .ended(let error, let cause): ending.change { $0 = (cause, !(error is HoldfastError)) }
            case .requestFailed(let error):
                if error.isExplainedByFaults, error.kind != .cancelled {
                    call.programs?.hasMetFault.change { $0 = true }
                }
            }
        }
        CommandCoverage.record(call.arguments.prefix { $0 != "--" } + settings.flags, host)
        running.change { $0.append(call.arguments) }
        defer { running.change { all in _ = all.firstIndex(of: call.arguments).map { all.remove(at: $0) } } }
        let areFlagsFirst = call.programs != nil || worker.happens(oneIn: 4)
        let code = await program.run(
            areFlagsFirst ? settings.flags + call.arguments : call.arguments + settings.flags,
            call.programs?.signals ?? SignalHandler())
        try Task.checkCancellation()
        var result = CommandOutput(
            format, code: code, output: streams.value.output, errors: streams.value.errors, isStream: call.isStream)
        (result.cause, result.isCauseWrapped) = ending.value
        if code != 2, !["help", "version"].contains(call.arguments[0]), !settings.agree(withErrors: result.errors) {
            host.violate(.command, "`--debug` prints \(result.errors.debugDescription)")
        }
        return result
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
