#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for what the client library and the commands decide between their requests.
        var clientRow: Row? {
            switch self {
            case .z540:
                Row("`make-mirror` prints a --rev that skips a revision", whole: "make-mirror-steps", seeds: 40)
            case .z541:
                Row("`snapshot restore --keep-revisions` accepts a backup that lacks later writes", whole: "restore-steps", seeds: 40)
            case .z542:
                Row("`mirror takeover` takes over from a first site that responds", whole: "mirror-steps", seeds: 40)
            case .z543:
                Row("`relay --wait-for` ends before its message is copied", whole: "relay-steps", seeds: 40)
            case .z544:
                Row("`member add --learner` adds a member that votes", whole: "member-steps", seeds: 40)
            case .z560:
                Row("the program of `feed follow` gets only the last change of a batch", whole: "commands", seeds: 100)
            case .z561:
                Row("a command exits with 0 although its program has failed", whole: "program", seeds: 100)
            case .z562:
                Row("a command says that nothing was changed after an unknown outcome", whole: "commands,aimed-faults", seeds: 40)
            case .z563:
                Row("`queue work` ignores a low --attempts", whole: "commands", seeds: 100)
            case .z564:
                Row("`endpoint status` exits with 0 although a member has not responded", whole: "commands", seeds: 100)
            case .z580:
                Row("`tryLock` reports an outage as a lock that is taken", whole: "hold-calls,aimed-faults", seeds: 40)
            case .z581:
                Row("a holder whose session is lost releases its lock, which ends the delay", whole: "hold-calls,aimed-faults", seeds: 100)
            case .z582:
                Row("a former leader announces a value once its session is a candidate again", whole: "hold-calls", seeds: 100)
            case .z583:
                Row("the table of a group keeps members that have left", whole: "group-calls", seeds: 40)
            case .z584:
                Row("an addition removes the lease of a counter", whole: "recipe-calls", seeds: 40)
            case .z585:
                Row("the library does not send the longest length of a name", whole: "recipe-calls", seeds: 40)
            case .z600:
                Row("a watch that resumes keeps the fragments of a revision that it gets again", whole: "watch-calls,small-slices,aimed-faults", seeds: 40)
            case .z601:
                Row("the completion of a lost item succeeds", whole: "queue-calls", seeds: 40)
            case .z602:
                Row("the commit of a feed keeps the first write of each key, and not the last", whole: "feed-calls", seeds: 40)
            case .z603:
                Row("a consumer that ends does not commit what it has processed", whole: "topic-calls", seeds: 40)
            case .z604:
                Row("a repeated put returns its own value as the previous one", whole: "key-calls", seeds: 100)
            case .z605:
                Row("a cache that reads all keys again does not report those that are gone", whole: "watch-calls", seeds: 100)
            case .z620:
                Row("a member says that an attempt with an unknown outcome is not applied", whole: "key-calls,aimed-faults", seeds: 100)
            case .z621:
                Row("the client repeats a write that has no request ID", whole: "key-calls,aimed-faults", seeds: 100)
            default: nil
            }
        }
    }
#endif
