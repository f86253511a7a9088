internal import Bytes

/// Builds a keyspace from keys and versions in order. Rejects data that no encoder writes.
struct KeyspaceBuilder: Sendable {
    private let revision: Int64
    private let isSystem: Bool
    private var live = TreeBuilder()
    private var deleted = TreeBuilder()
    private var keyspace: Keyspace
    private(set) var leased = LeasedKeys()
    private var key: [UInt8] = []
    /// The newest version of the key so far.
    private var newest: (id: VersionID, header: VersionHeader)?

    /// `leased` contains the attached keys of the previous keyspaces.
    init(revision: Int64, floor: Int64, isSystem: Bool, leased: LeasedKeys = LeasedKeys()) {
        (self.revision, self.isSystem, self.leased) = (revision, isSystem, leased)
        keyspace = Keyspace(floor: Revision(floor))
    }

    /// Starts a key. Returns false if it is out of order or in the other keyspace, or if the previous key has no version.
    mutating func begin(_ next: UnsafeRawBufferPointer) -> Bool {
        guard key.isEmpty || newest != nil, key.withUnsafeBytes({ compareBytes($0, next) < 0 }) else { return false }
        endKey()
        key.removeAll(keepingCapacity: true)
        key.append(contentsOf: next)
        return SystemKeyspace.contains(key) == isSystem
    }

    /// Adds a version to the key. Returns false if it is out of order or inconsistent.
    mutating func add(_ given: VersionHeader, _ value: UnsafeRawBufferPointer) -> Bool {
        var header = given
        guard !key.isEmpty, header.modified >= 1, header.modified <= revision else { return false }
        guard header.isTombstone || (header.created >= 1 && header.created <= header.modified) else { return false }
        if let (id, last) = newest {
            guard (last.modified, last.order) < (header.modified, header.order) else { return false }
            header.link = keyspace.versions.link(after: last, id)
            if !last.isTombstone { _ = keyspace.moveToHistory(id) }
        }
        let id = keyspace.versions.nextID
        newest = (id, header)
        key.withUnsafeBytes { keyspace.append(header, key: $0, value: value, isLive: !header.isTombstone) }
        // No later sweep would find these. An encoder writes none.
        if header.modified < keyspace.floor.number, header.isTombstone || header.link.depth > 0 {
            keyspace.removeUnreachable(through: id, at: keyspace.floor.number)
        }
        return true
    }

    /// Returns the keyspace, or nil if its last key has no version.
    mutating func finish() -> Keyspace? {
        guard key.isEmpty || newest != nil else { return nil }
        endKey()
        (keyspace.live, keyspace.deleted) = (live.finish(), deleted.finish())
        return keyspace
    }

    private mutating func endKey() {
        guard let (id, header) = newest.take() else { return }
        if !header.isTombstone {
            if header.lease != 0 { leased.attach(key.withUnsafeBytes { [UInt8]($0) }, to: LeaseID(header.lease)) }
            key.withUnsafeBytes { live.append($0, id) }
        } else if header.modified >= keyspace.floor.number {
            keyspace.deletedKeyBytes += key.count
            key.withUnsafeBytes { deleted.append($0, id) }
        }
    }
}
