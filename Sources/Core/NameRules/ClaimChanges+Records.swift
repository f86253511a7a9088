internal import MVCC
package import Registries

/// Reads and changes claims and blocks, with all keys that belong to them.
extension ClaimChanges {
    /// The claim of a value; nil if it has ended.
    package mutating func claim(_ name: ClaimName) -> ClaimRecord? {
        record(name).flatMap { $0.isOver(at: registry.time) ? nil : $0 }
    }

    /// The claim of a value, even if it has ended.
    package mutating func record(_ name: ClaimName) -> ClaimRecord? {
        self[name.claimKey].map { ClaimRecord($0.value, under: name.value, lease: $0.lease) }
    }

    package mutating func set(_ name: ClaimName, _ record: ClaimRecord?) {
        let key = name.claimKey
        if let old = self[key].map({ ClaimRecord($0.value, under: name.value, lease: $0.lease) }) {
            if old.isIndexed, old.owner != record?.owner { self[name.ownerKey(old.owner)] = nil }
            if old.expires != 0, old.expires != record?.expires { self[name.dueKey(old.expires, .claim)] = nil }
            // Another claim may have taken the form after this one had expired.
            for key in old.lookalikes.map({ name.with($0).lookalikeKey }) where self[key]?.value == name.value {
                self[key] = nil
            }
        }
        self[key] = record.map { Kept(value: $0.encoded(under: name.value), lease: $0.lease) }
        guard let record else { return }
        if record.isIndexed { self[name.ownerKey(record.owner)] = Kept(value: [], lease: record.lease) }
        for form in record.lookalikes {
            self[name.with(form).lookalikeKey] = Kept(value: name.value, lease: record.lease)
        }
        guard record.expires != 0 else { return }
        self[name.dueKey(record.expires, .claim)] = Kept(value: [], lease: record.lease)
        hasEndings = true
    }

    package mutating func block(_ name: ClaimName) -> ClaimBlock? {
        self[name.blockKey].flatMap { ClaimBlock(ClaimBlock($0.value).reasons(at: registry.time)) }
    }

    package mutating func set(_ name: ClaimName, _ block: ClaimBlock?) {
        let key = name.blockKey
        let old = self[key].map { ClaimBlock($0.value) }
        guard old != nil || block != nil else { return }
        if let old, old.until != 0, old.until != block?.until { self[name.dueKey(old.until, .block)] = nil }
        self[key] = block.map { Kept(value: $0.encoded) }
        guard let block, block.until != 0 else { return }
        self[name.dueKey(block.until, .block)] = Kept(value: [])
        hasEndings = true
    }

    /// Whether an owner has at least `most` claims. Claims that have ended but are still stored do not count,
    /// unless there are more than `most` of them.
    mutating func hasClaims(_ owner: [UInt8], in namespace: [UInt8], most: Int) -> Bool {
        let prefix = ClaimName.owned(by: owner, in: namespace)
        let there = count(.prefix(prefix))
        guard there >= most, countEnded(in: namespace) > 0 else { return there >= most }
        let ended = endedByOwner[prefix] ?? ended(below: prefix, in: namespace, most: most)
        endedByOwner[prefix] = ended
        return there - (ended.count - countChanged(of: ended)) >= most
    }

    private func ended(below prefix: [UInt8], in namespace: [UInt8], most: Int) -> Set<[UInt8]> {
        let query = RangeQuery(.prefix(prefix), limit: Int64(2 * most), keysOnly: true)
        let keys = (try? registry.store.range(query))?.keyValues.map(\.key) ?? []
        return Set(
            keys.filter { key in
                let name = ClaimName(namespace, Array(key.dropFirst(prefix.count)))
                return registry[name.claimKey].flatMap(Claim.init)?.record.isOver(at: registry.time) ?? false
            })
    }

    /// The number of claims in a namespace that have ended but are still stored.
    func countEnded(in namespace: [UInt8]) -> Int { count(ClaimName.due(.claim, in: namespace, by: registry.time)) }

    /// Deletes claims and blocks of a namespace that have ended, at most `most` of each.
    mutating func clear(_ namespace: [UInt8], most: Int) {
        for ending in ClaimName.Ending.allCases {
            let range = ClaimName.due(ending, in: namespace, by: registry.time)
            // Counting costs a tenth of a read, and usually nothing has ended.
            guard registry.store.count(range) > 0 else { continue }
            let due = try? registry.store.range(RangeQuery(range, limit: Int64(most), keysOnly: true))
            for entry in due?.keyValues ?? [] {
                self[entry.key] = nil
                let name = ClaimName(ofDue: entry.key, in: namespace)
                switch ending {
                case .claim: if record(name)?.isOver(at: registry.time) == true { set(name, nil as ClaimRecord?) }
                case .block: if self[name.blockKey] != nil, block(name) == nil { self[name.blockKey] = nil }
                }
            }
        }
    }
}
