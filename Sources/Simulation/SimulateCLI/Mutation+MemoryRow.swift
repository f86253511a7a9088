#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows of the mutations in the accounting of the clients' memory.
        var memoryRow: Row? {
            switch self {
            case .reservationNeverReturns:
                Row("a buffer that is freed keeps its reservation", whole: "key-calls", seeds: 40)
            case .overdraftLasts:
                Row("no account is closed when the room stays overdrawn", whole: "little-memory,lock,cache", seeds: 40)
            default: nil
            }
        }
    }
#endif
