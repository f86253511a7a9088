#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for how the client finds members and leaves them.
        var failoverRow: Row? {
            switch self {
            case .asksNoOtherMemberForTerm:
                Row("a client whose calls are late asks no other member for the term", minority: "pause", seeds: 40)
            case .staysAtFormerLeader:
                Row("calls stay at a silent leader although the term has risen", minority: "pause", seeds: 40)
            case .neverConnectsAgain:
                Row("a client stays at a sick member behind a load balancer", minority: "pause,balancer", seeds: 40)
            case .keepsFirstAddresses:
                Row("a client ignores the new addresses of a name", minority: "pause,changing-name", seeds: 40)
            case .usesOneAddressOfName:
                Row("a client connects to only one address of a name", minority: "pause,one-name", seeds: 40)
            default: nil
            }
        }
    }
#endif
