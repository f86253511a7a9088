internal import ClientCommands
internal import Holdfast
internal import LinuxSystem
internal import ResponseChecks
internal import ServerCommands
internal import Simulation
internal import Workloads

/// A command line, and how it may end. Unchecked: a simulation has one thread.
struct CommandLineCall: @unchecked Sendable {
    /// An exit code, and the standard output; nil for any.
    struct Ending: Equatable {
        var code: Int32
        var output: String?

        static let failed = Ending(code: 1, output: "")

        static func done(_ output: String? = nil) -> Self { Ending(code: 0, output: output) }
    }

    var arguments: [String]
    var input = ""
    /// The marks that it only compares with.
    var compared: [String] = []
    /// Whether its errors must say what has become of the data.
    var changesData = false
    /// For a command that goes on: the reader of its output ends after this many lines.
    var linesMax = Int.max
    /// All that agree with the model; nil if it cannot tell.
    var endings: (Window, _ output: String, _ errors: String) -> [Ending]?

    init(_ arguments: [String], changesData: Bool = false, endings: @escaping (Window) -> [Ending]?) {
        (self.arguments, self.changesData, self.endings) = (arguments, changesData, { window, _, _ in endings(window) })
    }
}

/// K10: runs commands of `holdfast` as short-lived clients, and compares their output and exit code with the model.
final class CommandWorkload: ModelWorkload {
    /// The codes of errors that the checker of responses judges.
    private static let outages = [
        "timed out", "unavailable", "exhausted", "cancelled", "session expired", "OPID_FORGOTTEN", "APPLIED", "denied",
        "LIMIT: the quota", "unsupported",
    ]

    let host: WorkloadHost
    /// The commands that have not ended.
    private let running = Guarded<[[String]]>([])
    let draw = CallParameters(prefix: "commands/")

    init(_ host: WorkloadHost) { self.host = host }

    func prepare(_ client: HoldfastClient) async throws {
        var policy = NamePolicy(comparing: ["ascii-lowercase"])
        (policy.indexesOwners, policy.claimsPerOwnerMax) = (true, 3)
        try await client.uniqueNames(in: Self.namespace).define(policy)
    }

    func work(_ worker: Worker) async throws {
        try await worker.makeCalls(every: .milliseconds(400)) {
            switch worker.draw(below: 23) {
            case 0..<8: try await run(onKeys(worker), worker)
            case 8..<11: try await run(onLeases(worker), worker)
            case 11..<14: try await run(onNames(worker), worker)
            case 14..<18: try await run(onTopics(worker), worker)
            default: try await runOthers(worker)
            }
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        draw.checkUnapplied(client, host)
        return running.value.first.map { (.command, "`\($0.joined(separator: " "))` has not ended") }
    }

    /// Returns nil after an outage.
    @discardableResult
    func run(_ call: CommandLineCall, _ worker: Worker, variables: [String: String] = [:], since earlier: Window? = nil)
        async throws -> CommandLineCall.Ending?
    {
        let (configuration, window) = (worker.client.configuration, earlier ?? worker.beginWindow())
        var environment = variables.merging(["HOLDFAST_ENDPOINTS": configuration.endpoints.joined(separator: ",")]) {
            $1
        }
        environment["HOLDFAST_USER"] = configuration.user.map { "\($0.name):\($0.password)" }
        let streams = Guarded((output: [UInt8](), errors: [UInt8]()))
        let console = Console(
            write: { [linesMax = call.linesMax] bytes, stream in
                streams.change { streams in
                    if stream == .output { streams.output += bytes } else { streams.errors += bytes }
                    return streams.output.count { $0 == UInt8(ascii: "\n") } < linesMax
                }
            }, readInput: { [input = call.input] in Array(input.utf8) }, isTerminal: { _ in false },
            readSecret: { _ in nil })
        running.change { $0.append(call.arguments) }
        defer { running.change { all in _ = all.firstIndex(of: call.arguments).map { all.remove(at: $0) } } }
        let code = await ClientProgram(
            console: console, environment: environment, others: ProgramCommands(program: "holdfast").entries
        ).run(call.arguments)
        try Task.checkCancellation()
        let (output, errors) = (
            String(decoding: streams.value.output, as: UTF8.self), String(decoding: streams.value.errors, as: UTF8.self)
        )
        let summary =
            "`\(call.arguments.map { $0.prefix(40) }.joined(separator: " "))` exits with \(code): \(output.prefix(300).debugDescription), \(errors.debugDescription)"
        if code == 1, call.changesData {
            let isUnchanged = errors.contains("Nothing was changed")
            if isUnchanged {
                draw.forbid(call.arguments.joined() + call.input, except: call.compared.joined())
            }
            worker.expect(.command, in: window, summary) { _ in
                isUnchanged || errors.contains("may have been applied") || errors.contains("APPLIED")
            }
        }
        guard code != 1 || !Self.outages.contains(where: { errors.contains(": \($0)") }) else {
            host.logFailure(HoldfastError(.unavailable, .unknown, summary))
            return nil
        }
        // A command rejects an interval without keys.
        if code == 2, call.arguments.count > 2, call.arguments[1] == call.arguments[2] { return nil }
        guard window.history != nil, let endings = call.endings(window, output, errors) else {
            return .init(code: code, output: output)
        }
        worker.expect(
            .command, in: window,
            "\(summary); the model has \(endings.suffix(4).map { "\($0.code): \($0.output?.prefix(200).debugDescription ?? "")" })"
        ) { _ in
            endings.contains { $0.code == code && $0.output ?? output == output }
        }
        return .init(code: code, output: output)
    }
}

extension [UInt8] {
    var string: String { String(decoding: self, as: UTF8.self) }
}
