/// Divides items among workers by their weights. Each worker's number differs from its exact share by less than one.
struct PartitionShares {
    /// The weight of each worker; 0 for those that get nothing.
    let weights: [Int]

    /// Returns how many more items each worker gets if `count` items are free and it already has `fixed` ones that it
    /// keeps.
    ///
    /// If the exact shares are not whole numbers, workers that hold more now are rounded up first, so that as few items
    /// as possible move. Among equal claims the lowest `order` wins, or else the first worker.
    func rooms(for count: Int, besides fixed: [Int], holding held: [Int], order: [Int64]? = nil) -> [Int] {
        var rooms = weights.map { _ in 0 }
        var receivers = weights.indices.filter { weights[$0] > 0 }
        var total = count + receivers.reduce(0) { $0 + fixed[$1] }
        var weight = receivers.reduce(0) { $0 + weights[$1] }
        // Workers that already have more than their share get nothing, and the others divide the rest.
        while let over = receivers.firstIndex(where: { fixed[$0] * weight > total * weights[$0] }) {
            let member = receivers.remove(at: over)
            total -= fixed[member]
            weight -= weights[member]
        }
        guard !receivers.isEmpty else { return rooms }
        for member in receivers { rooms[member] = total * weights[member] / weight }
        let left = total - receivers.reduce(0) { $0 + rooms[$1] }
        let byClaim = receivers.sorted { a, b in
            let (first, second) = (held[a] > rooms[a], held[b] > rooms[b])
            if first != second { return first }
            let rests = (total * weights[a] % weight, total * weights[b] % weight)
            return rests.0 != rests.1 ? rests.0 > rests.1 : order.map { $0[a] < $0[b] } ?? (a < b)
        }
        for member in byClaim.prefix(left) { rooms[member] += 1 }
        for member in receivers { rooms[member] -= fixed[member] }
        return rooms
    }
}
