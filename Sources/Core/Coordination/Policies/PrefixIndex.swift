internal import MVCC

/// Finds the prefixes of a key among sorted prefixes, in logarithmic time and without allocations.
struct PrefixIndex: Hashable, Sendable {
    private var prefixes: [[UInt8]] = []
    /// For each prefix, the longest other one with which it begins.
    private var parents: [Int?] = []

    /// - Parameter prefixes: different ones, in ascending order.
    init(_ prefixes: [[UInt8]] = []) {
        for prefix in prefixes {
            parents.append(longest(of: prefix))
            self.prefixes.append(prefix)
        }
    }

    /// The position of the longest prefix of a key. Keys of registries have none.
    func longest(of key: [UInt8]) -> Int? {
        guard !SystemKeyspace.contains(key) else { return nil }
        var (low, high) = (0, prefixes.count)
        while low < high {
            let middle = (low + high) / 2
            if KeyRange.precedes(key, prefixes[middle]) { high = middle } else { low = middle + 1 }
        }
        // Every prefix of the key is also a prefix of the last one that does not come after the key.
        var found = low > 0 ? low - 1 : nil
        while let position = found, !key.starts(with: prefixes[position]) { found = parents[position] }
        return found
    }

    /// The positions of all prefixes of a key, the longest first.
    func forEach(of key: [UInt8], _ body: (Int) -> Void) {
        var found = longest(of: key)
        while let position = found {
            body(position)
            found = parents[position]
        }
    }

    /// Like ``forEach(of:_:)``, but a key of the registries is matched by the name that it contains.
    @inline(__always)
    func forEach(ofName key: [UInt8], _ body: (Int) -> Void) {
        guard SystemKeyspace.contains(key) else { return forEach(of: key, body) }
        if let name = RegistryNames.name(in: key) { forEach(of: name, body) }
    }
}
