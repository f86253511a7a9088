#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for consumer groups, their batches, and the orderly stop.
        var consumerRow: Row? {
            switch self {
            case .overlappingBatchIsApplied:
                Row("a batch that overlaps a committed one is committed", whole: "exactly-once", seeds: 20)
            case .consumersIgnoreTableHash:
                Row("consumers hash keys in another way than the table", whole: "exactly-once", seeds: 20)
            case .existingGroupGetsNewHash:
                Row("a group with positions changes its hash", whole: "exactly-once", seeds: 20)
            case .stopCancelsCheckpoint:
                Row("work is cancelled before its last checkpoint", whole: "exactly-once", seeds: 20)
            case .skipPassesUncommittedBatch:
                Row("a message of another partition commits the batch before it", whole: "exactly-once", seeds: 20)
            case .graceOutlastsLoss:
                Row("work goes on for its grace after its session is lost", whole: "exactly-once", seeds: 60)
            default: nil
            }
        }
    }
#endif
