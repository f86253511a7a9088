/// A set of key ranges that finds all ranges containing a key, in time logarithmic in their number plus the number of results.
///
/// It is a treap ordered by the range's first key and then its end. Each node stores the farthest end below it. Priorities are hashes that differ
/// between processes, so no client can choose ranges that degrade the tree to a list. The order of results does not depend on the shape of the tree.
struct IntervalIndex: Sendable {
    private struct Node: Sendable {
        var range: KeyRange
        var priority: Int
        var left = -1
        var right = -1
        /// The farthest end in this subtree; nil if a range is open-ended.
        var furthest: [UInt8]?
    }

    private var nodes = PagedArray<Node>()
    private var free: [Int] = []
    private var root = -1

    /// Adds a range. It must not be in the set.
    mutating func insert(_ range: KeyRange) {
        var node = Node(range: range, priority: range.hashValue)
        node.furthest = Self.end(of: range)
        let slot: Int
        if let reused = free.popLast() {
            nodes[reused] = node
            slot = reused
        } else {
            nodes.append(node)
            slot = nodes.count - 1
        }
        let (left, right) = split(root, before: slot)
        root = merge(merge(left, slot), right)
    }

    mutating func remove(_ range: KeyRange) { root = removing(range, from: root) }

    /// Calls `body` with each range that contains the key.
    func forEach(containing key: [UInt8], _ body: (KeyRange) -> Void) {
        visit(root, key, body)
    }

    private func visit(_ slot: Int, _ key: [UInt8], _ body: (KeyRange) -> Void) {
        guard slot >= 0 else { return }
        if let furthest = nodes[slot].furthest, !KeyRange.precedes(key, furthest) { return }
        visit(nodes[slot].left, key, body)
        guard !KeyRange.precedes(key, nodes[slot].range.key) else { return }
        if nodes[slot].range.contains(key) { body(nodes[slot].range) }
        visit(nodes[slot].right, key, body)
    }

    // MARK: Treap

    private func isBefore(_ range: KeyRange, _ other: Int) -> Bool {
        if range.key == nodes[other].range.key { return KeyRange.precedes(range.end, nodes[other].range.end) }
        return KeyRange.precedes(range.key, nodes[other].range.key)
    }

    /// Splits a tree into the nodes before `slot` and those after it.
    private mutating func split(_ tree: Int, before slot: Int) -> (Int, Int) {
        guard tree >= 0 else { return (-1, -1) }
        if isBefore(nodes[tree].range, slot) {
            let (left, right) = split(nodes[tree].right, before: slot)
            nodes[tree].right = left
            settle(tree)
            return (tree, right)
        }
        let (left, right) = split(nodes[tree].left, before: slot)
        nodes[tree].left = right
        settle(tree)
        return (left, tree)
    }

    private mutating func merge(_ left: Int, _ right: Int) -> Int {
        if left < 0 { return right }
        if right < 0 { return left }
        if nodes[left].priority > nodes[right].priority {
            nodes[left].right = merge(nodes[left].right, right)
            settle(left)
            return left
        }
        nodes[right].left = merge(left, nodes[right].left)
        settle(right)
        return right
    }

    private mutating func removing(_ range: KeyRange, from tree: Int) -> Int {
        guard tree >= 0 else { return -1 }
        if nodes[tree].range == range {
            let rest = merge(nodes[tree].left, nodes[tree].right)
            free.append(tree)
            return rest
        }
        if isBefore(range, tree) {
            nodes[tree].left = removing(range, from: nodes[tree].left)
        } else {
            nodes[tree].right = removing(range, from: nodes[tree].right)
        }
        settle(tree)
        return tree
    }

    private mutating func settle(_ tree: Int) {
        var furthest = Self.end(of: nodes[tree].range)
        for child in [nodes[tree].left, nodes[tree].right] where child >= 0 {
            guard let mine = furthest, let its = nodes[child].furthest else {
                furthest = nil
                break
            }
            if KeyRange.precedes(mine, its) { furthest = its }
        }
        nodes[tree].furthest = furthest
    }

    private static func end(of range: KeyRange) -> [UInt8]? { range.isOpenEnded ? nil : range.end }
}
