internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

#if Mutations
    internal import Mutations
#endif

/// A known bug in the members of a run: `--break once`, or by its number, `CHAOS_MUTATION=Z91 chaos run topic`.
enum MemberMutation {
    /// Returns the environment variables for the members. Throws if the build does not contain such bugs.
    static func environment(
        _ environment: [String: String], for injectedBug: InjectedBug?
    ) throws(CommandError) -> [String: String] {
        guard let injectedBug, injectedBug.isOfMembers else { return environment }
        #if Mutations
            var environment = environment
            environment[variable] = mutation(injectedBug)?.id
            return environment
        #else
            throw CommandError(
                "--break \(injectedBug.rawValue) needs a build that contains known bugs:"
                    + " swift build --traits Mutations --scratch-path .build/mutations --product chaos, then use .build/mutations/debug/chaos",
                exitCode: CommandError.usageCode)
        #endif
    }

    #if Mutations
        private static let variable = "CHAOS_MUTATION"

        private static func mutation(_ injectedBug: InjectedBug) -> Mutation? {
            switch injectedBug {
            case .fencing, .comparisons, .confirmation, .renewals, .ids, .flushing: nil
            case .leadership: .readsWithoutLeadershipCheck
            case .durability: .ignoresFailedFlush
            case .clocks: .expiresLeasesByLocalClock
            case .once: .executesRetriesAgain
            case .backlog: .dropsEventsOfFullStream
            case .claims: .checksUniquenessOnProposal
            }
        }

        /// Returns false if the bug is unknown.
        static func choose(_ environment: [String: String]) -> Bool {
            guard let id = environment[variable] else { return true }
            guard let mutation = Mutation(id: id) else {
                Terminal.write("chaos: \(variable): unknown mutation \(id)\n", to: .error)
                return false
            }
            MutationChoice.choose(mutation)
            return true
        }
    #endif
}
