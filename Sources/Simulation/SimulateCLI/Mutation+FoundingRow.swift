#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for the first start of a cluster.
        var foundingRow: Row? {
            let text: String? =
                switch self {
                case .foundsWithoutListening: "a single member founds a cluster without listening for former peers"
                case .forgetsFormerPeers: "a member forgets that a former peer has called"
                case .keepsFoundingFile: "a member keeps the file with which it has founded its cluster"
                case .foundsAtFirstRevision: "a cluster from `setup` begins at revision 1"
                case .abortRepeatsRevisions: "a cluster from `setup` begins at revision 1 after an aborted migration"
                case .claimIgnoresWrites: "a migration replaces the keys of a cluster from `setup`"
                case .watchersKeepFoundingRevision: "watchers get nothing after a move into a cluster from `setup`"
                default: nil
                }
            return text.map { Row($0, whole: "founding-steps", seeds: 40) }
        }
    }
#endif
