#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for what an erasure must remove, and what it must keep.
        var erasureRow: Row? {
            let text: String? =
                switch self {
                case .erasureKeepsResults: "an erasure leaves deleted keys in stored results"
                case .erasureKeepsJournal: "an erasure leaves released names in the registry journal"
                case .erasureKeepsRegistryHistory: "an erasure leaves the history of the registries"
                case .erasureKeepsQuarantines: "an erasure leaves quarantines readable"
                case .erasureKeepsAuditValues: "an erasure with --audit leaves the audit log as it is"
                case .erasureKeepsLastDeletion: "an erasure leaves the names of the keys that its revision has deleted"
                case .erasedMessageStaysInHistory: "an erased message stays in the history"
                case .erasedQuarantineIsIgnored: "another owner gets an erased name during its quarantine"
                case .erasureForgetsRequestID: "an erasure removes a request ID with its result"
                case .erasureTakesCurrentAuditValue: "an erasure removes the current value of a key from the audit log"
                default: nil
                }
            return text.map { Row($0, whole: "erasure", seeds: 20) }
        }
    }
#endif
