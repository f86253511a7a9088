/// Builds a tree from records in order, without searching.
struct TreeBuilder: Sendable {
    /// The number of keys in a finished node. It leaves some room; otherwise the first write to each node would split it.
    private static let keysPerNode = 56

    private var leaf = Node()
    /// The nodes of each level that have no parent yet, starting with the leaves.
    private var levels: [Level] = [Level()]
    private var count = 0

    private struct Level: Sendable {
        var nodes: [Node] = []
        var counts: [Int] = []
        /// `separators[i]` is the separator before `nodes[i]`. The separator of a parent's first node moves up with the parent.
        var separators: [[UInt8]] = []
    }

    /// Appends a record. Its key must be after all previous ones.
    mutating func append(_ key: UnsafeRawBufferPointer, _ record: VersionID) {
        if leaf.keyCount >= Self.keysPerNode || (leaf.keyBytes.count > Node.keyBytesMax && leaf.keyCount > 1) {
            finishLeaf()
        }
        if !isKnownUniquelyReferenced(&leaf) { leaf = leaf.copy() }
        if leaf.keyCount == 0 { reserve(forKeysOf: key.count) }
        leaf.insertKey(key, at: leaf.keyCount)
        leaf.insertRecord(record, at: leaf.records.count)
        count += 1
    }

    mutating func finish() -> OrderedTree {
        if leaf.keyCount > 0 || count == 0 { finishLeaf() }
        var depth = 0
        while depth + 1 < levels.count || levels[depth].nodes.count > 1 {
            if !levels[depth].nodes.isEmpty { finishParent(at: depth) }
            depth += 1
        }
        return OrderedTree(root: levels[depth].nodes[0], count: count)
    }

    /// One allocation for each array of a leaf, instead of seven.
    private func reserve(forKeysOf bytes: Int) {
        leaf.keyBytes.reserveCapacity(min(Self.keysPerNode * bytes, Node.keyBytesMax))
        leaf.slots.reserveCapacity(Self.keysPerNode)
        leaf.records.reserveCapacity(Self.keysPerNode)
    }

    private mutating func finishLeaf() {
        let separator = leaf.keyCount > 0 ? Array(leaf.key(0)) : []
        add(leaf, count: leaf.records.count, separator: separator, at: 0)
        leaf = Node()
    }

    private mutating func add(_ node: Node, count: Int, separator: [UInt8], at depth: Int) {
        if depth == levels.count { levels.append(Level()) }
        if levels[depth].nodes.count > Self.keysPerNode { finishParent(at: depth) }
        levels[depth].nodes.append(node)
        levels[depth].counts.append(count)
        levels[depth].separators.append(separator)
    }

    private mutating func finishParent(at depth: Int) {
        let level = levels[depth]
        levels[depth] = Level()
        let parent = Node(children: level.nodes, counts: level.counts)
        for separator in level.separators.dropFirst() { parent.insertKey(separator, at: parent.keyCount) }
        add(parent, count: level.counts.reduce(0, +), separator: level.separators[0], at: depth + 1)
    }
}
