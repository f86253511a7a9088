internal import ClientCore
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Simulation

/// Which keys `make-mirror` copies, and under which names.
struct KeyRoute: Sendable {
    typealias Contents = [[UInt8]: [UInt8]]

    let prefix: String
    let newPrefix: String

    var flags: [String] {
        let renaming =
            newPrefix == prefix ? [] : [newPrefix.isEmpty ? "--no-dest-prefix" : "--dest-prefix=\(newPrefix)"]
        return (prefix.isEmpty ? [] : ["--prefix=\(prefix)"]) + renaming
    }

    /// Nil for a key that is not copied.
    private func renamed(_ key: [UInt8]) -> [UInt8]? {
        guard key.starts(with: prefix.utf8), !KeyVersions.isOfRegistry(key) else { return nil }
        let name = Array(newPrefix.utf8) + key.dropFirst(prefix.utf8.count)
        let positions = [FeedPosition.prefix, MirrorFenceKey.prefix, Array(TopicRelay.keyPrefix.utf8)]
        return name.isEmpty || positions.contains { name.starts(with: $0) } ? nil : name
    }

    /// What the destination must have for a revision of the source.
    func copies(of source: KeyVersions, at revision: Int64) -> Contents {
        var contents = Contents()
        for pair in source.list(.all, at: revision) { if let name = renamed(pair.key) { contents[name] = pair.value } }
        return contents
    }

    /// What the destination has, apart from the positions.
    static func contents(of destination: KeyVersions, at revision: Int64) -> Contents {
        let pairs = destination.list(.all, at: revision).filter { !$0.key.starts(with: MirrorFenceKey.prefix) }
        return Dictionary(uniqueKeysWithValues: pairs.map { ($0.key, $0.value) })
    }

    /// The revision up to which the destination's position says that all changes are copied; nil while it says none.
    static func copiedRevision(of destination: KeyVersions, at revision: Int64) -> Int64? {
        let stored = destination.list(.prefix(MirrorFenceKey.prefix), at: revision).first
        guard let position = stored.flatMap({ MirrorPosition(String(decoding: $0.value, as: UTF8.self)) }) else {
            return nil
        }
        return position.revision > 0 && position.unfinished == nil ? position.revision : nil
    }

    /// What is wrong with a copy of all changes up to a revision. Each key may also have had later changes.
    func difference(of found: Contents, from source: KeyVersions, through revision: Int64) -> String? {
        guard revision <= source.last else { return "the source has not reached revision \(revision)" }
        let expected = copies(of: source, at: revision)
        var differing = Set(found.keys).union(expected.keys).filter { found[$0] != expected[$0] }
        for change in (revision...source.last).dropFirst().flatMap(source.changes) {
            guard let name = renamed(change.current.key) else { continue }
            if found[name] == (change.kind == .put ? change.current.value : nil) { differing.remove(name) }
        }
        return differing.min { $0.lexicographicallyPrecedes($1) }.map { key in
            "the copy of revision \(revision) has \(found[key]?.text ?? "no key") for \(key.text), and not \(expected[key]?.text ?? "no key")"
        }
    }
}

extension CommandRunner {
    /// Makes one to three revisions among a few keys: puts, deletions, transactions, and keys of leases that end or stay.
    func changeKeys(below prefix: String, _ client: HoldfastClient) async throws {
        let keys = (0..<2).map { Key("\(prefix)\(2 * run.choose(below: 3) + $0)") }
        let value = Value("\(run.choose(below: 1_000_000))")
        switch run.choose(below: 8) {
        case 0: _ = try await client.delete(.key(keys[0]))
        case 1: _ = try await client.delete(.range(Key("\(prefix)0")..<Key("\(prefix)4")))
        case 2: _ = try await client.transaction { $0.then { for key in keys { $0.put(key, value) } } }
        case 3:
            _ = try await client.transaction {
                $0.then {
                    $0.delete(.key(keys[0]))
                    $0.put(keys[1], value)
                }
            }
        case 4:
            let lease = try await client.grantLease(timeToLive: .seconds(3_600)).id
            for key in keys { try await client.put(key, value, lease: lease) }
            if happens(oneIn: 2) { try await client.revoke(lease) }
        default: try await client.put(pick(keys), value)
        }
    }
}
