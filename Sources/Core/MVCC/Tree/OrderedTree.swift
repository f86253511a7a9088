internal import Bytes

/// An ordered copy-on-write B+ tree that maps keys to versions.
///
/// Copying the tree copies one reference. A write copies the nodes on its path only if another copy of the tree still uses them.
/// Inner nodes store the number of records below each child, so counting a range takes logarithmic time.
struct OrderedTree: Sendable {
    private(set) var root: Node
    private(set) var count: Int

    init(root: Node = Node(), count: Int = 0) { (self.root, self.count) = (root, count) }

    /// The memory of a tree with this many keys: a slot and an ID for each, its share of a node, and a quarter of spare
    /// capacity.
    static func memoryBytes(keys: Int, keyBytes: Int) -> Int { keys * 26 + keyBytes + keyBytes / 4 }

    func find(_ key: UnsafeRawBufferPointer) -> VersionID? {
        var node = root
        while !node.isLeaf { node = node.children[node.child(for: key)] }
        let (index, isAtKey) = node.search(key)
        return isAtKey ? node.records[index] : nil
    }

    /// Calls `goesOn` with the keys before `key` in descending order, until it returns false.
    ///
    /// - Parameter inclusive: whether `key` itself comes first, if it exists.
    func scanBackwards(
        from key: UnsafeRawBufferPointer, inclusive: Bool, _ goesOn: (UnsafeRawBufferPointer, VersionID) -> Bool
    ) {
        guard var (leaf, index) = place(before: key, inclusive: inclusive) else { return }
        while leaf.withKey(index, { goesOn($0, leaf.records[index]) }) {
            if index == 0 {
                guard let next = leaf.withKey(0, { place(before: $0, inclusive: false) }) else { return }
                (leaf, index) = next
            } else {
                index -= 1
            }
        }
    }

    /// The location of the last record before `key`, or, if `inclusive`, at or before it.
    private func place(before key: UnsafeRawBufferPointer, inclusive: Bool) -> (leaf: Node, index: Int)? {
        var node = root
        var before: Node?
        while !node.isLeaf {
            let child = node.child(for: key)
            if child > 0 { before = node.children[child - 1] }
            node = node.children[child]
        }
        let (index, isAtKey) = node.search(key)
        if inclusive, isAtKey { return (node, index) }
        if index > 0 { return (node, index - 1) }
        guard var left = before else { return nil }
        while !left.isLeaf { left = left.children[left.children.count - 1] }
        return (left, left.keyCount - 1)
    }

    func hasKey(withPrefix prefix: UnsafeRawBufferPointer) -> Bool {
        var node = root
        var after: Node?
        while !node.isLeaf {
            let child = node.child(for: prefix)
            if child + 1 < node.children.count { after = node.children[child + 1] }
            node = node.children[child]
        }
        var index = node.search(prefix).index
        if index == node.keyCount {
            guard let after else { return false }
            (node, index) = (after, 0)
            while !node.isLeaf { node = node.children[0] }
        }
        return node.withKey(index) { $0.begins(with: prefix) }
    }

    /// The number of keys before `key`.
    func rank(_ key: UnsafeRawBufferPointer) -> Int {
        var node = root
        var rank = 0
        while !node.isLeaf {
            let child = node.child(for: key)
            for index in 0..<child { rank += node.counts[index] }
            node = node.children[child]
        }
        return rank + node.search(key).index
    }

    /// Returns the version that the key had before.
    mutating func set(_ id: VersionID, for key: UnsafeRawBufferPointer) -> VersionID? {
        if !isKnownUniquelyReferenced(&root) { root = root.copy() }
        switch root.set(id, for: key) {
        case .replaced(let previous): return previous
        case .inserted(let split):
            count += 1
            if let split { grow(split) }
            return nil
        }
    }

    /// Inserts new keys, which are in ascending order. Adjacent ones share one search.
    mutating func insert(_ records: [(key: [UInt8], id: VersionID)]) {
        if !isKnownUniquelyReferenced(&root) { root = root.copy() }
        var rest = records[...]
        while !rest.isEmpty {
            if let split = root.insert(&rest, before: nil) { grow(split) }
        }
        count += records.count
    }

    private mutating func grow(_ split: Node.Split) {
        let left = root
        root = Node(children: [left, split.right], counts: [left.recordCount, split.right.recordCount])
        root.insertKey(split.separator, at: 0)
    }

    /// Removes the key and returns its version.
    mutating func remove(_ key: UnsafeRawBufferPointer) -> VersionID? {
        guard let id = find(key) else { return nil }
        remove(1, from: key)
        return id
    }

    /// Removes this many records, starting with the first one at or after `key`. That many records must exist.
    mutating func remove(_ records: Int, from key: UnsafeRawBufferPointer) {
        if !isKnownUniquelyReferenced(&root) { root = root.copy() }
        let removed = remove(records, from: key, below: root)
        invariant(removed == records, "records are there when they are taken out")
        count -= records
        while root.children.count == 1 { root = root.children[0] }
    }
}
