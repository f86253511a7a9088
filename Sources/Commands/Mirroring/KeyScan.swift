internal import Coordination
internal import Holdfast
internal import LiveMigration
internal import MVCC

/// Reads, page by page, the keys that have not changed since a revision. Watches from that revision on deliver the others.
///
/// Each page is of the newest revision, so the scan may take longer than the first site keeps its history.
struct KeyScan {
    let began = HoldfastClock().now
    /// The revision of the last page. With the changes up to it, the pages so far make a copy of their range.
    private(set) var readAt: MVCC.Revision
    private(set) var count = 0
    private let start: MVCC.Revision
    private var ranges: [Holdfast.KeyRange]
    private let pageBytes: Int
    private var pageKeys = 4

    init(of ranges: [Holdfast.KeyRange], at revision: MVCC.Revision, pageBytes: Int) {
        (self.ranges, start, readAt, self.pageBytes) = (ranges, revision, revision, pageBytes)
    }

    var isDone: Bool { ranges.isEmpty }

    /// In ascending order of their revisions.
    mutating func nextPage(of source: HoldfastClient) async throws -> [StoredVersion] {
        let page = try await source.list(ranges[0], limit: pageKeys)
        readAt = max(readAt, MVCC.Revision(page.revision.number))
        if let last = page.content.last, page.content.count == pageKeys {
            ranges[0] = ranges[0].after(last.key)
            let bytes = page.content.reduce(0) { $0 + $1.key.bytes.count + $1.value.bytes.count }
            pageKeys = max(1, min(pageKeys * pageBytes / max(bytes, 1), pageKeys * 4, MigrationStep.versionsMax))
        } else {
            ranges.removeFirst()
        }
        let keys = page.content.map { MVCC.KeyValue(.put($0, previous: nil)) }.filter { $0.modified <= start }
        defer { count += keys.count }
        // The keys of one revision need different numbers, whichever pages they are on.
        return zip(count..., keys.sorted { $0.modified < $1.modified }).map {
            StoredVersion($1, order: UInt32(truncatingIfNeeded: $0))
        }
    }
}
