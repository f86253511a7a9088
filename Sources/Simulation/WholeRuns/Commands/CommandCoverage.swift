internal import ClientCommands
internal import ServerCommands
internal import Workloads

/// Compares the table of commands with what the simulation runs.
///
/// A *use* is a command (`lease grant`), one of its flags (`lease grant --id`) or fixed words (`audit show`), or a flag of all commands (`--timeout`).
package enum CommandCoverage {
    private static let commands = ClientProgram.commands(adding: ProgramCommands(program: "holdfast").entries)

    /// All uses, in the order of the table.
    static let table =
        commands.flatMap { path, words, flags in [path] + (words + flags.map { "--\($0)" }).map { "\(path) \($0)" } }
        + ClientProgram.commonFlagNames.map { "--\($0)" }

    /// What cannot run, and why. A command or a group stands for all its flags.
    private static let exceptions: [String: String] = {
        let reasons: KeyValuePairs<String, [String]> = [
            "the simulated network has no TLS": [
                "setup", "cert", "--cacert", "--cert", "--cert-key", "--insecure-skip-tls-verify",
            ],
            "the simulated network has no DNS": ["--discovery-srv", "--discovery-srv-name", "--insecure-discovery"],
            "it takes over the threads and signals of a real process; simulated members run the server below it": [
                "serve", "gateway",
            ],
            "a benchmark measures real time, and makes more requests than all workloads together": [
                "bench", "check perf", "check datascale", "check --load", "check --prefix", "check --auto-compact",
                "check --auto-defrag",
                "check --time",
            ],
            "a thread blocks in a read of standard input, which a simulated process does not have": [
                "watch --interactive"
            ],
        ]
        let own = reasons.flatMap { reason, uses in uses.map { ($0, reason) } }
        return OperatorCommands.exceptions.merging(own) { $1 }
    }()

    /// The uses that the workloads and the operator declare.
    private static let declared = Set(
        CommandStep.all.flatMap(\.declared) + CommonSettings.declared + ProgramCommand.lines.flatMap(uses)
            + ErasureWorkload.lines.flatMap(uses)
            + OperatorCommands.lines.flatMap { path, flags in
                uses(in: path.split(separator: " ").map(String.init) + flags.map { "--\($0)" })
            })

    /// The uses that are neither run nor listed, and the entries that are stale.
    package static var problems: [String] {
        func covers(_ exception: String, _ use: String) -> Bool { use == exception || use.hasPrefix(exception + " ") }
        func isListed(_ use: String) -> Bool { exceptions.keys.contains { covers($0, use) } }
        let missing = table.filter { !declared.contains($0) && !isListed($0) }
        let stale = exceptions.keys.filter { exception in !table.contains { covers(exception, $0) } }
        return missing.map { "`\($0)` is neither run nor listed" }
            + declared.filter(isListed).sorted().map { "`\($0)` is run, and listed as one that cannot run" }
            + (declared.subtracting(table) + stale).sorted().map { "`\($0)` is not in the table of commands" }
    }

    /// The uses of a command line that begins with its command. Flags have their long names.
    static func uses(in arguments: [String]) -> [String] {
        let names = arguments.prefix { $0 != "--" }.filter { $0.hasPrefix("--") }.map {
            String($0.dropFirst(2).prefix { $0 != "=" })
        }
        let paths = [1, 2].map { arguments.prefix($0).joined(separator: " ") }
        let (path, words, own) = commands.first { paths.contains($0.path) } ?? (paths[1], [], [])
        let word = arguments.dropFirst(path.split(separator: " ").count).prefix(1).filter(words.contains)
        return [path] + word.map { "\(path) \($0)" }
            + names.map { own.contains($0) || !commonFlags.contains($0) ? "\(path) --\($0)" : "--\($0)" }
    }

    private static let commonFlags = Set(ClientProgram.commonFlagNames)

    /// Call this for each command line. The run fails if it has a use that nothing declares.
    static func record(_ arguments: [String], _ host: WorkloadHost) {
        let uses = uses(in: arguments)
        if let use = uses.first(where: { !declared.contains($0) }) {
            host.violate(.command, "the simulation runs `\(use)`, and no step declares that")
        }
        host.log(traceLine(of: uses))
        if let goal = CommandGoal.current, uses.contains(goal.use) { goal.settle() }
    }

    /// `run.py reach` reads these from the traces, and fails for a use that is declared and that no run makes.
    static func traceLine(of uses: [String]) -> String { "uses: \(uses.joined(separator: "; "))" }

    static var traceLineOfDeclarations: String { "declares \(traceLine(of: declared.sorted()))" }
}

/// The use (see ``CommandCoverage``) for which a step was drawn. The run fails if the step ends without an error and
/// has not run that use.
struct CommandGoal: Sendable {
    @TaskLocal static var current: CommandGoal?

    let use: String
    private let isSettled = Guarded(false)

    init(_ use: String) { self.use = use }

    var isOpen: Bool { !isSettled.value }

    /// Records that the step has run the use, or has ended early with an error.
    func settle() { isSettled.change { $0 = true } }

    /// Whether these words have the flag of the goal.
    func hasFlag(in words: [String]) -> Bool {
        words.contains { $0.hasPrefix("--") && use.hasSuffix(" \($0.prefix { $0 != "=" })") }
    }
}

/// Random choices that meet the current goal.
extension Worker {
    /// Whether the goal is this command, or one of its flags.
    func wants(_ path: String) -> Bool {
        CommandGoal.current.map { $0.use == path || $0.use.hasPrefix(path + " ") } ?? false
    }

    func pick<Choice>(_ choices: [Choice], withFlags flags: (Choice) -> [String]) -> Choice {
        let wanted = choices.filter { CommandGoal.current?.hasFlag(in: flags($0)) == true }
        return pick(wanted.isEmpty ? choices : wanted)
    }

    func pickFlags(_ choices: [String]...) -> [String] { pick(choices) { $0 } }

    /// Draws calls until one has the use, by default that of the goal.
    func redraw(for use: String? = CommandGoal.current?.use, _ draw: (Worker) -> CommandLineCall) -> CommandLineCall {
        for _ in 0..<2_000 {
            let call = draw(self)
            if use.map(CommandCoverage.uses(in: call.arguments).contains) ?? true { return call }
        }
        return draw(self)
    }
}
