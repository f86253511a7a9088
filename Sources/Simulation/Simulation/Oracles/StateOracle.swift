/// The state's hash after each entry, from the first member that applied it (S13).
struct StateOracle {
    private var hashes: [UInt64?] = []

    /// Records the hash of a member's state at an index. Returns false if another member had a different one there.
    mutating func applied(_ index: UInt64, hash: UInt64) -> Bool {
        let slot = Int(index)
        while hashes.count <= slot { hashes.append(nil) }
        guard let known = hashes[slot] else {
            hashes[slot] = hash
            return true
        }
        return known == hash
    }
}
