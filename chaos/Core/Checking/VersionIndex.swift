/// The versions of one member, indexed by revision and by key.
struct VersionIndex {
    let versions: [StoredVersion]
    /// Indexes into ``versions`` by key, ascending by revision.
    private let byKey: [String: [Int]]

    init(_ versions: [StoredVersion]) {
        // Corrupt evidence may be unsorted, and the binary searches need sorted input.
        self.versions = versions.sorted { ($0.revision, $0.key) < ($1.revision, $1.key) }
        var byKey: [String: [Int]] = [:]
        for (position, version) in self.versions.enumerated() { byKey[version.key, default: []].append(position) }
        self.byKey = byKey
    }

    /// Returns the version that set the key at exactly this revision.
    func version(of key: String, at revision: Int64) -> StoredVersion? {
        guard let latest = latest(of: key, through: revision), latest.revision == revision else { return nil }
        return latest
    }

    /// Returns the version written at this revision, for any key.
    func version(at revision: Int64) -> StoredVersion? {
        let position = versions.partitioningIndex { $0.revision >= revision }
        guard position < versions.count, versions[position].revision == revision else { return nil }
        return versions[position]
    }

    /// Returns the version of the key at a revision; nil if the key did not exist.
    func latest(of key: String, through revision: Int64) -> StoredVersion? {
        guard let positions = byKey[key] else { return nil }
        let count = positions.partitioningIndex { versions[$0].revision > revision }
        return count == 0 ? nil : versions[positions[count - 1]]
    }
}
