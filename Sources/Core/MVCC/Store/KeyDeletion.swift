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
            let isTried = position.isMultiple(of: Self.runMin) && keys.count - position >= Self.runMin
            let run = isTried ? adjacentKeys(in: view, atMost: budget) : 0
            if run > 1 {
                _ = writing.delete(.from(keys[position]), atMost: run, in: &view)
            } else {
                writing.delete(keys[position], in: &view)
            }
            budget -= max(run, 1)
            position += max(run, 1)
        }
        guard position == keys.count else { return false }
        for put in puts { _ = writing.put(put, in: &view) }
        return true
    }

    /// Runs of adjacent keys are searched only at intervals of this many keys, so that scattered keys cost few extra
    /// searches.
    private static let runMin = 16

    /// How many of the next keys follow each other in the store. Deleting them as a range takes half the time.
    private func adjacentKeys(in view: StoreView, atMost countMax: Int) -> Int {
        var (cursor, count) = (TreeCursor(view[keyspaceOf: keys[position]].live, at: keys[position]), 0)
        for key in keys[position...].prefix(countMax) {
            guard !cursor.isAtEnd, cursor.withKey({ own in key.withUnsafeBytes { compareBytes(own, $0) == 0 } })
            else { break }
            cursor.advance()
            count += 1
        }
        return count
    }
}
