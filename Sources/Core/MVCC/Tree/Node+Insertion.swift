/// Inserts records below a node to which there is no other reference.
extension Node {
    enum Setting {
        case replaced(VersionID)
        /// With the node's split, if it was full.
        case inserted(Split?)
    }

    func set(_ id: VersionID, for key: UnsafeRawBufferPointer) -> Setting {
        guard isLeaf else {
            let index = child(for: key)
            let setting = uniqueChild(index).set(id, for: key)
            guard case .inserted(let split) = setting else { return setting }
            counts[index] += 1
            return .inserted(split.flatMap { take($0, of: index) })
        }
        let (index, isAtKey) = search(key)
        guard isAtKey else {
            insertRecord(id, at: index)
            insertKey(key, at: index)
            return .inserted(isOverfull ? split(inserted: index) : nil)
        }
        let previous = records[index]
        records[index] = id
        return .replaced(previous)
    }

    /// Inserts and consumes the first records: all that belong to the same leaf and fit there, and at least one.
    /// `bound` is the separator after the node, if there is one.
    func insert(_ rest: inout ArraySlice<(key: [UInt8], id: VersionID)>, before bound: Separator?) -> Split? {
        guard !isLeaf else { return insertIntoLeaf(&rest, before: bound) }
        let (index, before) = (rest[rest.startIndex].key.withUnsafeBytes { child(for: $0) }, rest.count)
        let split = uniqueChild(index).insert(
            &rest, before: index < keyCount ? Separator(node: self, index: index) : bound)
        counts[index] += before - rest.count
        return split.flatMap { take($0, of: index) }
    }

    private func insertIntoLeaf(
        _ rest: inout ArraySlice<(key: [UInt8], id: VersionID)>, before bound: Separator?
    ) -> Split? {
        var neighbour: Int?
        while let (key, id) = rest.first {
            let index: Int? = key.withUnsafeBytes { key in
                if let bound, !bound.isBehind(key) { return nil }
                let index = neighbour.flatMap { isBehind($0, key) ? $0 : nil } ?? search(key).index
                insertRecord(id, at: index)
                insertKey(key, at: index)
                return index
            }
            guard let index else { return nil }
            rest.removeFirst()
            neighbour = index + 1
            if isOverfull { return split(inserted: index) }
        }
        return nil
    }

    /// Inserts the new node from the split of a child. Returns the node's own split if it is overfull then.
    private func take(_ split: Split, of child: Int) -> Split? {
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
