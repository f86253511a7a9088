extension OrderedTree {
    /// Removes up to `records` records below `node`, starting with the first one at or after `key`. There must be no other reference to the
    /// node. Returns the number of removed records.
    func remove(_ records: Int, from key: UnsafeRawBufferPointer, below node: Node) -> Int {
        guard !node.isLeaf else {
            let first = node.search(key).index
            let range = first..<min(first + records, node.keyCount)
            node.removeKeys(range)
            node.records.removeSubrange(range)
            return range.count
        }
        let first = node.child(for: key)
        var (index, removed) = (first, 0)
        while removed < records, index < node.children.count {
            // Everything after the first child is after the key.
            let goesWhole = removed > 0 && node.counts[index] <= records - removed
            let part =
                goesWhole
                ? node.counts[index] : remove(records - removed, from: key, below: node.uniqueChild(index))
            removed += part
            node.counts[index] -= part
            if node.counts[index] == 0 { node.removeChild(index) } else { index += 1 }
        }
        for index in [first + 1, first] where index < node.children.count {
            if node.children[index].keyCount < Node.keysMin { node.join(around: index) }
        }
        return removed
    }
}

extension Node {
    /// Removes an empty child and one adjacent separator. A node without children is an empty leaf.
    fileprivate func removeChild(_ index: Int) {
        children.remove(at: index)
        counts.remove(at: index)
        if keyCount > 0 { removeKey(at: max(index - 1, 0)) }
    }

    /// Joins the child with its left or right neighbour, if the result has room for more keys.
    fileprivate func join(around index: Int) {
        for left in [index - 1, index] where left >= 0 && left + 1 < children.count {
            guard children[left].fits(with: children[left + 1]) else { continue }
            let separator = Array(key(left))
            uniqueChild(left).absorb(children[left + 1], separator: separator)
            counts[left] += counts[left + 1]
            children.remove(at: left + 1)
            counts.remove(at: left + 1)
            removeKey(at: left)
            return
        }
    }
}
