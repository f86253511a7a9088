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
    private var size: PageSize

    init(of ranges: [Holdfast.KeyRange], at revision: MVCC.Revision, pageBytes: Int) {
        (self.ranges, start, readAt) = (ranges, revision, revision)
        size = PageSize(keys: 4, keysMax: MigrationStep.versionsMax, bytes: pageBytes)
    }

    var isDone: Bool { ranges.isEmpty }

    /// In ascending order of their revisions.
    mutating func nextPage(of source: HoldfastClient) async throws -> [StoredVersion] {
        let (page, rest) = try await size.page(of: ranges[0], from: source)
        readAt = max(readAt, MVCC.Revision(page.revision.number))
        if let rest { ranges[0] = rest } else { ranges.removeFirst() }
        let keys = page.content.map { MVCC.KeyValue(.put($0, previous: nil)) }.filter { $0.modified <= start }
        defer { count += keys.count }
        // The keys of one revision need different numbers, whichever pages they are on.
        return zip(count..., keys.sorted { $0.modified < $1.modified }).map {
            StoredVersion($1, order: UInt32(truncatingIfNeeded: $0))
        }
    }
}
