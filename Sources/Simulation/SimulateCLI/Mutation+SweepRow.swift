#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows of the mutations in sweeps: cleanups that registries continue in later entries.
        var sweepRow: Row? {
            switch self {
            case .sweepIsNotProposed:
                Row("the leader continues no sweep", whole: "registry-calls,small-sweeps", seeds: 40)
            case .hiddenMessagesAreRead:
                Row("deleted messages are read until they are swept", whole: "registry-calls,small-sweeps", seeds: 40)
            case .namespaceBeginsDuringSweep:
                Row("a new namespace gets the names of the removed one", whole: "recipe-calls,small-sweeps", seeds: 40)
            case .placementForgetsSuccessors:
                Row(
                    "a successor in a large group does not get its partitions back", whole: "program,small-sweeps",
                    seeds: 100)
            case .sweepEndsEarly:
                Row("a sweep ends before its last key", whole: "registry-calls,small-sweeps", seeds: 40)
            default: nil
            }
        }
    }
#endif
