internal import Determinism
internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Commands that the operator runs on spare clusters, beside the plan. No fault hits those, so each result is known exactly.
enum OperatorScenario: String, CaseIterable, Sendable {
    case makeMirror = "make-mirror-steps"
    case mirror = "mirror-steps"
    case migrate = "migrate-steps"
    case relay = "relay-steps"
    /// Only in a focus. The seed chooses a part of ``CopySequences``.
    case copySequences = "copy-sequences"
    case restore = "restore-steps"
    case undo = "undo-steps"
    case members = "member-steps"
    case readers
    case stuckWork = "stuck-work"
    case founding = "founding-steps"

    static func draw(for options: RunOptions) -> [OperatorScenario] {
        guard options.profile == .whole else { return [] }
        guard options.focus.names.isEmpty else { return options.focus.named(Self.self) }
        // A scenario would make a short run longer.
        guard options.faultNanoseconds >= 30_000_000_000 else { return [] }
        var random = options.stream(named: "scenario")
        return [
            random.pick([.makeMirror, .mirror, .relay]),
            random.pick([.makeMirror, .relay, .restore, .undo, .migrate, .members, .readers, .founding, .stuckWork]),
        ]
    }

    func play(in run: WholeRun) async throws {
        let commands = CommandRunner(run: run)
        // The checker of responses knows only the clusters of the plan.
        try await Instruments.$current.withValue(Instruments(sliceMax: run.sliceMax)) {
            switch self {
            case .makeMirror:
                // Such a destination rejects transactions, which the command must then split.
                let limit = commands.some(of: ["--max-txn-ops=8"], oneIn: 3)
                try await commands.withTwoSites(destinationFlags: limit) {
                    try await MakeMirrorScenario(sites: $0).play()
                }
            case .mirror: try await commands.withTwoSites { try await MirrorScenario($0).play() }
            case .migrate: try await commands.withTwoSites { try await MigrateScenario($0).play() }
            case .relay:
                try await commands.withTwoSites { for round in 0..<2 { try await RelayScenario($0, round).play() } }
            case .copySequences:
                let report = CopySequences.search(part: Int(run.world.options.seed % 256))
                run.log("\(report.sequences) sequences of events, of which \(report.stopped) end with a stop")
                if let finding = report.violation { run.violate(.once, finding) }
            case .restore: try await RestoreScenario(commands).play()
            case .undo: try await UndoScenario(commands).play()
            case .founding: try await FoundingScenario(commands).play()
            case .readers: try await ReaderScenario.play(commands)
            case .stuckWork: try await StuckWorkScenario(commands).play()
            case .members: try await MemberScenario(commands).play()
            }
        }
    }
}
