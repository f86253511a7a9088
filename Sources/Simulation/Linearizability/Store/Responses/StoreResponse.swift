/// A response of the store, without its revision.
public enum StoreResponse: Hashable, Sendable {
    /// The keys in ascending order, and their number without the limit.
    case range([StoreKeyValue], count: Int)
    /// The previous key-value pair, if it was requested and the key existed.
    case put(previous: StoreKeyValue? = nil)
    /// The number of deleted keys, and the previous key-value pairs if they were requested.
    case delete(count: Int, previous: [StoreKeyValue] = [])
    /// Whether the comparisons succeeded, and the responses of the branch that was executed.
    case transaction(held: Bool, [StoreResponse])
    case compacted

    /// Whether something was written. If so, the response's revision belongs to this write alone.
    var isOfWrite: Bool {
        switch self {
        case .range, .compacted: false
        case .put: true
        case .delete(let count, _): count > 0
        case .transaction(_, let results): results.contains(where: \.isOfWrite)
        }
    }

    /// Calls `body` with each key-value pair in the response.
    func forEachShown(_ body: (StoreKeyValue) -> Void) {
        switch self {
        case .range(let shown, _), .delete(_, let shown): for keyValue in shown { body(keyValue) }
        case .put(let previous): if let previous { body(previous) }
        case .transaction(_, let results): for result in results { result.forEachShown(body) }
        case .compacted: break
        }
    }
}
