internal import Coordination
internal import MVCC

/// S20: the index keys of the registry of unique names are exactly those of its claims and blocks.
enum ClaimIndexes {
    static let root = SystemKeyspace.prefix + "unique/".utf8
    /// What follows the root in the keys of claims, blocks and their indexes.
    static let kinds = ["c/", "o/", "k/", "b/", "d/"]

    /// Returns a violation, if there is one.
    static func check(_ keys: KeyVersions) -> String? {
        func list(_ kind: String) -> [KeyValue] { keys.kept(.prefix(root + kind.utf8), at: keys.last) }
        let claims = list("c/").compactMap(Claim.init)
        var expected: [[UInt8]: LeaseID] = [:]
        for claim in claims {
            let (name, record) = (claim.name, claim.record)
            if record.isIndexed {
                expected[ClaimName.owned(by: record.owner, in: name.namespace) + name.value] = record.lease
            }
            if record.expires != 0 { expected[dueKey(name, "c", record.expires)] = record.lease }
        }
        for stored in list("b/") {
            let (rest, until) = (stored.key.dropFirst(root.count + 2), ClaimBlock(stored.value).until)
            let namespace = Array(rest.prefix { $0 != UInt8(ascii: "/") })
            let name = ClaimName(namespace, Array(rest.dropFirst(namespace.count + 1)))
            if until != 0 { expected[dueKey(name, "b", until)] = LeaseID.none }
        }
        // A lease expiry cannot delete index keys. If it extends a block, the key for the old end time stays until
        // then.
        let due = list("d/").filter {
            expected[$0.key] != nil
                || $0.key.dropFirst(root.count + 2).drop { $0 != UInt8(ascii: "/") }.starts(with: "/c".utf8)
        }
        for stored in list("o/") + due where expected.removeValue(forKey: stored.key) != stored.lease {
            return "has the index key \(stored.text), which no claim or block needs"
        }
        if let missing = expected.keys.min(by: KeyRange.precedes) { return "lacks the index key \(missing.text)" }
        let forms = Set(
            claims.flatMap { claim in
                claim.record.lookalikes.map { claim.name.with($0).lookalikeKey + claim.name.value }
            })
        return list("k/").first { !forms.contains($0.key + $0.value) }.map {
            "has the look-alike \($0.text) of no claim"
        }
    }

    private static func dueKey(_ name: ClaimName, _ kind: String, _ time: UInt64) -> [UInt8] {
        let start: [UInt8] = root + "d/".utf8 + name.namespace
        return start + "/\(kind)".utf8 + withUnsafeBytes(of: time.bigEndian, Array.init) + name.value
    }
}
