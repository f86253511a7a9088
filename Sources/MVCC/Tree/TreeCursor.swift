/// A position in one state of a tree that moves forward.
///
/// It keeps a reference to that state, so later writes copy the nodes that they change.
struct TreeCursor: Sendable {
    private let tree: OrderedTree
    /// The inner nodes on the path from the root, each with the index of the current child.
    private var path: [(node: Node, child: Int)] = []
    private var leaf: Node
    private var index = 0

    /// A cursor at the first record at or after `position`.
    init(_ tree: OrderedTree, at position: TreePosition) {
        self.tree = tree
        leaf = tree.root
        seek(position)
    }

    /// A cursor at the first record.
    init(_ tree: OrderedTree) {
        self.tree = tree
        leaf = tree.root
        descend(from: tree.root)
    }

    var isAtEnd: Bool { index >= leaf.keyCount }

    /// The record at the cursor. The cursor must not be at the end.
    var record: VersionRecord { leaf.records[index] }

    /// The revision of the record at the cursor, without reading its value.
    var modified: Int64 { leaf.records[index].modified }

    /// Where the record at the cursor is stored.
    var place: (leaf: Node, index: Int) { (leaf, index) }

    /// The key at the cursor, without its revision.
    var key: [UInt8] { Array(leaf.keyBytes[keyBounds]) }

    /// Reads the key into an existing array, to avoid allocations.
    func readKey(into key: inout [UInt8]) {
        key.removeAll(keepingCapacity: true)
        key.append(contentsOf: leaf.keyBytes[keyBounds])
    }

    func withKey<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R { leaf.withKey(index, body) }

    /// Moves to the first record at or after `position`, or, if `behind`, after it.
    mutating func seek(_ position: TreePosition, behind: Bool = false) {
        path.removeAll(keepingCapacity: true)
        var node = tree.root
        while !node.isLeaf {
            let child = node.rank(position, inclusive: true)
            path.append((node, child))
            node = node.children[child]
        }
        leaf = node
        index = node.rank(position, inclusive: behind)
        if index == leaf.keyCount { enterNextLeaf() }
    }

    mutating func advance() {
        index += 1
        if index == leaf.keyCount { enterNextLeaf() }
    }

    private var keyBounds: Range<Int> {
        leaf.keyStart(index)..<(leaf.keyEnd(index) - leaf.suffix)
    }

    private mutating func enterNextLeaf() {
        while let (node, child) = path.popLast() {
            guard child + 1 < node.children.count else { continue }
            path.append((node, child + 1))
            descend(from: node.children[child + 1])
            return
        }
    }

    private mutating func descend(from top: Node) {
        var node = top
        while !node.isLeaf {
            path.append((node, 0))
            node = node.children[0]
        }
        leaf = node
        index = 0
    }
}
