/// Verifies a stored snapshot like a start does, without keeping its content.
struct SnapshotReading: Sendable {
    let snapshot: StoredSnapshot
    private var scanner: SnapshotScanner
    /// The offset of the next piece in the file.
    private(set) var offset = 0

    init(_ snapshot: StoredSnapshot, identity: Identity) {
        self.snapshot = snapshot
        scanner = SnapshotScanner(identity: identity)
    }

    /// Checks the file's next bytes. `isCut`: there are fewer than requested, because the file ends there.
    mutating func take(_ bytes: [UInt8], isCut: Bool) -> DiskScrub.Finding {
        offset += bytes.count
        do throws(SnapshotScanner.Damage) {
            _ = try scanner.feed(bytes, collecting: false)
            if isCut { try scanner.end() }
        } catch {
            return .damaged(at: error.offset)
        }
        guard scanner.isFinished else { return .unfinished }
        return scanner.snapshot == snapshot ? .whole : .damaged(at: 0)
    }
}
