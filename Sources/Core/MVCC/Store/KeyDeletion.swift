internal import Bytes

/// Deletes a list of keys at one revision, in steps, and then puts some keys at the same revision.
struct KeyDeletion: Sendable {
    private var keys: [[UInt8]]
    private let puts: [PutOperation]
    private var position = 0
    private(set) var writing: PendingRevision
    /// The copy of the store that the steps change; nil if a single step is enough.
    var building: StoreView?

    init(_ keys: [[UInt8]], putting puts: [PutOperation], into pending: PendingRevision) {
        self.keys = keys
        self.puts = puts
        writing = pending
        writing.reserve(keys.count)
    }

    /// Deletes as many keys as the budget allows. Returns whether the deletion is complete.
    mutating func advance(in view: inout StoreView, _ budget: inout Int) -> Bool {
        while position < keys.count, budget > 0 {
            budget -= 1
            writing.delete(keys[position], in: &view)
            position += 1
        }
        guard position == keys.count else { return false }
        for put in puts { _ = writing.put(put, in: &view) }
        return true
    }
}
