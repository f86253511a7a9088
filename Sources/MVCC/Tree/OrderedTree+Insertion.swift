internal import Bytes

extension OrderedTree {
    /// The nodes from the root to the place of a position, none of them shared with another tree.
    ///
    /// The tree owns them, and nothing is removed while a path exists, so the path does not count references.
    struct Path {
        typealias Step = (node: Unmanaged<Node>, child: Int)

        /// A root is split only after twice as many insertions as the one before.
        static var stepsMax: Int { 64 }

        private let steps: UnsafeMutableBufferPointer<Step>
        private var depth = 0
        private let leaf: Unmanaged<Node>
        private let index: Int
        /// Whether the tree has a record at the position.
        let isAtRecord: Bool

        /// There must be no other reference to `root`.
        init(from root: Node, to position: TreePosition, in steps: UnsafeMutableBufferPointer<Step>) {
            self.steps = steps
            var node = root
            while !node.isLeaf {
                invariant(depth < steps.count, "a tree has at most 64 levels")
                let child = node.rank(position, inclusive: true)
                steps.initializeElement(at: depth, to: (.passUnretained(node), child))
                depth += 1
                node = node.uniqueChild(child)
            }
            leaf = .passUnretained(node)
            index = node.rank(position, inclusive: false)
            isAtRecord = node.isAt(index, position)
        }

        /// Returns the replaced record.
        @inline(__always)
        func replace(_ make: (VersionRecord?) -> VersionRecord) -> VersionRecord {
            let leaf = leaf.takeUnretainedValue()
            var record = make(leaf.records[index])
            swap(&record, &leaf.records[index])
            return record
        }

        /// Returns the split of the root, if it was full.
        func insert(_ record: consuming VersionRecord, at position: TreePosition) -> Node.Split? {
            let leaf = leaf.takeUnretainedValue()
            leaf.insertRecord(record, at: index)
            leaf.insertKey(position, at: index)
            for (node, child) in steps[..<depth] { node.takeUnretainedValue().counts[child] += 1 }
            guard leaf.isOverfull else { return nil }
            var split = leaf.split(inserted: index)
            for (node, child) in steps[..<depth].reversed() {
                guard let above = node.takeUnretainedValue().take(split, of: child) else { return nil }
                split = above
            }
            return split
        }
    }

    /// Inserts records from index `next` on: all that belong to the same leaf below `node` and fit there, and at least one.
    /// `bound` is the separator after the node, if there is one.
    func insert(
        into node: Node, from next: inout Int, upTo end: Int, before bound: Node.Separator?,
        _ record: (Int) -> (key: [UInt8], record: VersionRecord)
    ) -> Node.Split? {
        guard !node.isLeaf else { return insert(intoLeaf: node, from: &next, upTo: end, before: bound, record) }
        let (key, first) = record(next)
        let index = key.withUnsafeBytes { node.rank(first.position(of: $0), inclusive: true) }
        let before = next
        let split = insert(
            into: node.uniqueChild(index), from: &next, upTo: end,
            before: index < node.keyCount ? Node.Separator(node: node, index: index) : bound, record)
        node.counts[index] += next - before
        return split.flatMap { node.take($0, of: index) }
    }

    private func insert(
        intoLeaf node: Node, from next: inout Int, upTo end: Int, before bound: Node.Separator?,
        _ record: (Int) -> (key: [UInt8], record: VersionRecord)
    ) -> Node.Split? {
        var neighbour: Int?
        while next < end {
            let (key, record) = record(next)
            let index: Int? = key.withUnsafeBytes { key in
                let position = record.position(of: key)
                if let bound, !bound.isBehind(position) { return nil }
                let index =
                    neighbour.flatMap { node.isBehind($0, position) ? $0 : nil }
                    ?? node.rank(position, inclusive: false)
                node.insertRecord(record, at: index)
                node.insertKey(position, at: index)
                return index
            }
            guard let index else { return nil }
            next += 1
            neighbour = index + 1
            if node.isOverfull { return node.split(inserted: index) }
        }
        return nil
    }
}

extension Node {
    /// Inserts the new node from the split of a child. Returns the node's own split if it is overfull then.
    func take(_ split: Split, of child: Int) -> Split? {
        let moved = split.right.recordCount
        counts[child] -= moved
        insertKey(split.separator, at: child)
        children.insert(split.right, at: child + 1)
        counts.insert(moved, at: child + 1)
        return isOverfull ? self.split(inserted: child) : nil
    }

    /// Returns the child. Copies it first if there is another reference to it.
    func uniqueChild(_ index: Int) -> Node {
        if !isKnownUniquelyReferenced(&children[index]) { children[index] = children[index].copy() }
        return children[index]
    }
}
