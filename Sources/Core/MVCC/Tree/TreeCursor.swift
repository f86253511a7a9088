internal import Bytes

/// A position in one state of a tree that moves forward.
///
/// It keeps a reference to that state, so later writes copy the nodes that they change.
struct TreeCursor: Sendable {
    /// The inner nodes on the path from the root, each with the index of the current child.
    private var path: [(node: Node, child: Int)] = []
    private var leaf: Node
    private var index = 0

    /// A cursor at the first record at or after `key`.
    init(_ tree: OrderedTree, at key: [UInt8] = []) {
        leaf = tree.root
        key.withUnsafeBytes { key in
            while !leaf.isLeaf {
                let child = leaf.child(for: key)
                path.append((leaf, child))
                leaf = leaf.children[child]
            }
            index = leaf.search(key).index
        }
        if index == leaf.keyCount { enterNextLeaf() }
    }

    var isAtEnd: Bool { index >= leaf.keyCount }

    /// The version at the cursor. The cursor must not be at the end.
    var id: VersionID { leaf.records[index] }

    var key: [UInt8] { withKey { [UInt8]($0) } }

    func withKey<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R { leaf.withKey(index, body) }

    mutating func advance() {
        index += 1
        if index == leaf.keyCount { enterNextLeaf() }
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
