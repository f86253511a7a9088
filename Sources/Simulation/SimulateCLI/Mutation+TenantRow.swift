#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for what a quota counts, and for the tokens of partitions.
        var tenantRow: Row? {
            switch self {
            case .registriesEscapeQuota: Row("topics, names and locks go beyond a quota", whole: "tenant", seeds: 20)
            case .quotaStopsRelease: Row("a quota rejects the release of a name", whole: "tenant", seeds: 60)
            case .newQuotaMissesRegistries: Row("a new quota counts only ordinary keys", whole: "tenant", seeds: 20)
            case .quotaCountsUnreadKeyTwice:
                Row(
                    "a key that changes while a new quota is counted counts twice", whole: "tenant,small-sweeps",
                    seeds: 60)
            case .partitionTokenOfNeighbour:
                Row("a worker gets the token of the next partition", whole: "partition", seeds: 10)
            default: nil
            }
        }
    }
#endif
