internal import Simulation

#if Mutations
    internal import Bytes
    internal import Mutations
    internal import WholeSimulation
#endif

/// Activates mutations, in builds that contain them.
enum MutationSwitch {
    /// All mutations; those with a mask are listed once with it and once without. Nil in a build without mutations.
    static var rows: [MutationRow]? {
        #if Mutations
            Mutation.allCases.flatMap { $0.row.variants(of: $0) }
        #else
            nil
        #endif
    }

    static func choose(_ chosen: ChosenMutation?) throws(CommandError) {
        #if Mutations
            guard let chosen else { return MutationChoice.choose(nil) }
            guard let mutation = Mutation(id: chosen.id) else {
                let ids = Mutation.allCases.map(\.id).joined(separator: ", ")
                throw CommandError(
                    "unknown mutation \(chosen.id); use one of \(ids)", exitCode: CommandError.usageCode)
            }
            MutationChoice.choose(mutation, withoutMask: chosen.isUnmasked)
        #else
            guard chosen == nil else { throw missing("simulate … --mutation ID") }
        #endif
    }

    /// The error for a build without mutations.
    static func missing(_ words: String) -> CommandError {
        CommandError(
            "this build contains no mutations; use: swift run -c release --traits Mutations \(words)",
            exitCode: CommandError.usageCode)
    }

    /// How often the line of the active mutation has run since it was selected.
    static var hits: UInt64 {
        #if Mutations
            MutationChoice.hits
        #else
            0
        #endif
    }

    /// Sets what happens instead of an abort when an invariant of the code under test fails; `end` has to end the process.
    /// Has no effect in builds without mutations: there the process aborts, as a member would.
    static func onInvariant(_ end: @escaping @Sendable (_ finding: String) -> Never) {
        #if Mutations
            invariantFailed = { line in
                returnToRealSystem()
                end(line.hasSuffix("\n") ? String(line.dropLast()) : line)
            }
        #endif
    }
}
