/// A store outside the cluster. It knows only the fencing tokens of writes, and rejects tokens that are lower than the highest one it has seen.
struct ExternalStore {
    struct Write {
        var client: Int
        var token: Int64
        var isAccepted: Bool
    }

    /// All writes, in order.
    private(set) var writes: [Write] = []
    private var highest: Int64 = 0

    mutating func write(_ token: Int64, by client: Int) {
        writes.append(Write(client: client, token: token, isAccepted: token >= highest))
        highest = max(highest, token)
    }
}
