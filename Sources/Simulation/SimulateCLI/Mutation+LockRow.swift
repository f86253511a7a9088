#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows of the mutations in how the state machine assigns locks and other resources.
        var lockRow: Row? {
            switch self {
            case .etcdKeyOvertakesHolder:
                Row("a key of etcd's clients gets no stand-in for the earlier entries", whole: "mixed-locks", seeds: 40)
            case .lockIgnoresEtcdKeys:
                Row("a lock does not wait for the keys of etcd's clients", whole: "mixed-locks", seeds: 40)
            case .standInEndsBeforeDelay: Row("etcd's clients do not wait for a delay", whole: "mixed-locks", seeds: 40)
            case .brokenLeaseRenews: Row("a broken lease is renewed", whole: "mixed-locks", seeds: 40)
            case .brokenTokenStaysValid: Row("the tokens of a broken lease stay valid", whole: "mixed-locks", seeds: 40)
            case .breakEndsLeaseAtOnce:
                Row("a break lets the next holder begin beside the former one", whole: "mixed-locks", seeds: 40)
            case .releaseSkipsDelay:
                Row("a release that asks for the delay begins none", whole: "mixed-locks", seeds: 40)
            case .recoveryGrantsAtOnce:
                Row("a restored cluster grants locks at once", whole: "mixed-locks,backup", seeds: 40)
            case .electionSkipsDelay:
                Row("a candidate leads during the delay of the former leader", whole: "mixed-locks", seeds: 40)
            case .deadlockStaysUnseen: Row("a deadlock is not reported", whole: "mixed-locks", seeds: 40)
            case .hungHandoverStaysUnseen: Row("a hung handover is not reported", whole: "stuck-work", seeds: 4)
            case .markLacksProcess: Row("a stuck item does not name its process", whole: "stuck-work", seeds: 4)
            case .busyConsumerLooksStuck:
                Row("a consumer that is behind is reported although it advances", whole: "stuck-work", seeds: 4)
            case .newConsumerLooksStuck:
                Row("a consumer is blamed for the time before its start", whole: "stuck-work", seeds: 4)
            case .stallsCheckNoPermission:
                Row("stuck work is shown to a user who may not read it", whole: "stuck-work", seeds: 20)
            case .deletedStandInBreaksNothing:
                Row("the deletion of a stand-in leaves its entries valid", whole: "mixed-locks", seeds: 40)
            case .deadlineIsNotIndexed: Row("the leader does not end a delay", whole: "mixed-locks", seeds: 40)
            case .transactionDeletesStandIn:
                Row("a transaction removes a stand-in at once", whole: "mixed-locks", seeds: 40)
            case .plainWriteLogsNoTokens:
                Row("only a read checks the tokens of a change of users", whole: "fenced-change", seeds: 40)
            case .memberChangeSkipsTokens:
                Row("the leader does not check the tokens of a change of members", whole: "fenced-change", seeds: 40)
            case .newWaiterLeavesInOutage:
                Row("a waiter leaves if an outage hits its first request", whole: "election,outage", seeds: 40)
            default: nil
            }
        }
    }
#endif
