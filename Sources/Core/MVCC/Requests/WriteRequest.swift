/// A request that may change the store.
public enum WriteRequest: Hashable, Sendable {
    case put(PutOperation)
    case deleteRange(DeleteRangeOperation)
    case transaction(Transaction)
    case compact(Compaction)

    /// The origin of a request.
    public enum Author: Hashable, Sendable {
        /// A client. It can read and change users' keys, and only read system keys.
        case client
        /// One of Holdfast's registries. It can change keys in both keyspaces. Its compactions apply to the system keyspace.
        case registry
    }
}
