package import MVCC

/// Every version of every key since a revision, in plain lists. Nothing is ever compacted.
package final class KeyVersions {
    /// Earlier revisions are unknown.
    package let first: Int64
    package private(set) var last: Int64
    /// The versions of each key. A nil value is a deletion.
    private var versions: [[UInt8]: [(revision: Int64, keyValue: KeyValue?)]] = [:]
    /// All keys that have existed, ascending.
    private var sorted: [[UInt8]] = []
    private var changed: [Int64: [Change]] = [:]

    init(_ view: StoreView) {
        (first, last) = (view.revision.number, view.revision.number)
        for keyValue in view.everything { add(keyValue, as: keyValue.key, at: first) }
    }

    /// Adds the next revision. Returns a violation in its changes, if there is one.
    func record(_ changes: [Change]) -> String? {
        last += 1
        changed[last] = changes
        for change in changes {
            let (key, old) = (change.current.key, self[change.current.key, at: last])
            var expected = KeyValue(key: key, modified: Revision(last))
            if change.kind == .put {
                (expected.value, expected.lease) = (change.current.value, change.current.lease)
                (expected.created, expected.version) = (old?.created ?? Revision(last), (old?.version ?? 0) + 1)
            }
            guard change.current == expected, change.previous == old, change.kind == .put || old != nil else {
                return
                    "changes \(old.text) to \(change.current.text), and reports \(change.previous.text) as the old version"
            }
            add(change.kind == .put ? expected : nil, as: key, at: last)
        }
        return nil
    }

    private func add(_ keyValue: KeyValue?, as key: [UInt8], at revision: Int64) {
        if versions[key] == nil { sorted.insert(key, at: rank(of: key)) }
        versions[key, default: []].append((revision, keyValue))
    }

    package subscript(key: [UInt8], at revision: Int64) -> KeyValue? {
        versions[key]?.last { $0.revision <= revision }?.keyValue
    }

    /// The newest version that the key has had, also if it is deleted by now.
    package func lastPut(of key: [UInt8]) -> KeyValue? { versions[key]?.last { $0.keyValue != nil }?.keyValue }

    package func list(_ range: KeyRange, at revision: Int64) -> [KeyValue] {
        keysEver(in: range).compactMap { self[$0, at: revision] }
    }

    /// The keys of users, and those of registries.
    package func everything(at revision: Int64) -> [KeyValue] {
        list(.all, at: revision) + list(.prefix(SystemKeyspace.prefix), at: revision)
    }

    package func keysEver(in range: KeyRange) -> [[UInt8]] {
        if range.end.isEmpty { return versions[range.key] == nil ? [] : [range.key] }
        let start = rank(of: range.key)
        let end = range.end == [0] ? sorted.count : max(start, rank(of: range.end))
        return sorted[start..<end].filter { Self.isOfRegistry($0) == Self.isOfRegistry(range.key) }
    }

    package func changes(at revision: Int64) -> [Change] { changed[revision] ?? [] }

    /// Whether the range contains the key. A range contains registry keys only if it starts at one.
    package static func has(_ range: KeyRange, _ key: [UInt8]) -> Bool {
        if range.end.isEmpty { return key == range.key }
        return isOfRegistry(key) == isOfRegistry(range.key) && !key.lexicographicallyPrecedes(range.key)
            && (range.end == [0] || key.lexicographicallyPrecedes(range.end))
    }

    package static func isOfRegistry(_ key: [UInt8]) -> Bool {
        key.first == 0 && key.starts(with: SystemKeyspace.prefix)
    }

    private func rank(of key: [UInt8]) -> Int {
        var (low, high) = (0, sorted.count)
        while low < high {
            let middle = (low + high) / 2
            if sorted[middle].lexicographicallyPrecedes(key) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension StoreView {
    /// The keys of users, and those of registries.
    var everything: [KeyValue] { list(.all) + list(.prefix(SystemKeyspace.prefix)) }

    func list(_ range: KeyRange) -> [KeyValue] { (try? self.range(RangeQuery(range)))?.keyValues ?? [] }

    /// The keys of a registry, such as `lock/`.
    func list(registry prefix: String) -> [KeyValue] { list(.prefix(SystemKeyspace.prefix + prefix.utf8)) }
}

extension [UInt8] {
    /// The first 60 bytes as escaped text, for reports.
    package var text: String { String(decoding: prefix(60), as: UTF8.self).debugDescription }
}

extension KeyValue {
    package var text: String {
        "\(key.text)=\(value.text) (created \(created.number), modified \(modified.number), version \(version), lease \(lease.rawValue))"
    }
}

extension KeyValue? {
    package var text: String { self?.text ?? "no key" }
}
