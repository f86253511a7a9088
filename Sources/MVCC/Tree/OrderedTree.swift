internal import Bytes

/// An ordered copy-on-write B+ tree that maps keys, or versions of keys, to records.
///
/// Copying the tree copies one reference. A write copies the nodes on its path only if another copy of the tree still uses them.
/// Inner nodes store the number of records below each child, so counting a range takes logarithmic time.
struct OrderedTree: Sendable {
    /// The number of bytes for revision and order after each key in a tree of versions.
    static let versionSuffix = 12

    private(set) var root: Node
    private(set) var count: Int

    /// An empty tree. It has one record per key or, with `versions`, one per version of a key.
    init(versions: Bool) {
        self.init(root: Node(suffix: versions ? Self.versionSuffix : 0), count: 0)
    }

    init(root: Node, count: Int) {
        self.root = root
        self.count = count
    }

    func find(_ position: TreePosition) -> VersionRecord? {
        var node = root
        while !node.isLeaf { node = node.children[node.rank(position, inclusive: true)] }
        let index = node.rank(position, inclusive: false)
        return node.isAt(index, position) ? node.records[index] : nil
    }

    /// The last record at or before `position`, if it belongs to the same key.
    func last(through position: TreePosition) -> VersionRecord? {
        guard let (leaf, index) = place(before: position, inclusive: true), leaf.hasKey(position.key, at: index) else {
            return nil
        }
        return leaf.records[index]
    }

    /// Calls `goesOn` with the record at `position`, if there is one, and then with those before it in descending order,
    /// until it returns false.
    func scanBackwards(from position: TreePosition, _ goesOn: (UnsafeRawBufferPointer, VersionRecord) -> Bool) {
        guard var (leaf, index) = place(before: position, inclusive: true) else { return }
        while leaf.withKey(index, { goesOn($0, leaf.records[index]) }) {
            if index == 0 {
                let first = leaf.records[0]
                guard let next = leaf.withKey(0, { place(before: first.position(of: $0), inclusive: false) }) else {
                    return
                }
                (leaf, index) = next
            } else {
                index -= 1
            }
        }
    }

    /// The location of the last record before `position`, or, if `inclusive`, at or before it.
    private func place(before position: TreePosition, inclusive: Bool) -> (leaf: Node, index: Int)? {
        var node = root
        var before: Node?
        while !node.isLeaf {
            let child = node.rank(position, inclusive: true)
            if child > 0 { before = node.children[child - 1] }
            node = node.children[child]
        }
        let index = node.rank(position, inclusive: inclusive) - 1
        if index >= 0 { return (node, index) }
        guard var left = before else { return nil }
        while !left.isLeaf { left = left.children[left.children.count - 1] }
        return (left, left.keyCount - 1)
    }

    /// The number of records before `position`, or, if `inclusive`, up to and including it.
    func rank(_ position: TreePosition, inclusive: Bool) -> Int {
        var node = root
        var rank = 0
        while !node.isLeaf {
            let child = node.rank(position, inclusive: true)
            for index in 0..<child { rank += node.counts[index] }
            node = node.children[child]
        }
        return rank + node.rank(position, inclusive: inclusive)
    }

    /// Stores the result of `make`, which gets the existing record. Returns the existing record.
    @discardableResult
    @inline(__always)
    mutating func upsert(_ position: TreePosition, _ make: (VersionRecord?) -> VersionRecord) -> VersionRecord? {
        if !isKnownUniquelyReferenced(&root) { root = root.copy() }
        return withUnsafeTemporaryAllocation(of: Path.Step.self, capacity: Path.stepsMax) { steps in
            let path = Path(from: root, to: position, in: steps)
            if path.isAtRecord { return path.replace(make) }
            count += 1
            if let split = path.insert(make(nil), at: position) { grow(split) }
            return nil
        }
    }

    /// Inserts this many new records, in the order of their positions. Adjacent records share one search.
    mutating func insert(_ records: Int, _ record: (Int) -> (key: [UInt8], record: VersionRecord)) {
        if !isKnownUniquelyReferenced(&root) { root = root.copy() }
        var next = 0
        while next < records {
            if let split = insert(into: root, from: &next, upTo: records, before: nil, record) { grow(split) }
        }
        count += records
    }

    private mutating func grow(_ split: Node.Split) {
        let left = root
        root = Node(
            suffix: left.suffix, children: [left, split.right], counts: [left.recordCount, split.right.recordCount])
        root.insertKey(split.separator, at: 0)
    }

    /// Removes the record and returns it.
    @discardableResult
    mutating func remove(_ position: TreePosition) -> VersionRecord? {
        guard let record = find(position) else { return nil }
        remove(1, from: position)
        return record
    }

    /// Removes this many records, starting with the first one at or after `position`. That many records must exist.
    mutating func remove(_ records: Int, from position: TreePosition) {
        if !isKnownUniquelyReferenced(&root) { root = root.copy() }
        let removed = remove(records, from: position, below: root)
        invariant(removed == records, "records are there when they are taken out")
        count -= records
        while root.children.count == 1 { root = root.children[0] }
    }
}
