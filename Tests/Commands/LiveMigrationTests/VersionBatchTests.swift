import LiveMigration
import MVCC
import Testing

@Suite struct VersionBatchTests {
    @Test func `a step ends within a revision only if the revision is larger than a step`() {
        // Three versions fit.
        var batch = VersionBatch(bytesMax: 180)
        let steps = [2, 2, 3, 3, 4, 4, 4, 4, 5].flatMap { (revision: Int64) in
            batch.addKeepingRevisionsWhole(StoredVersion(KeyValue(key: [1], modified: Revision(revision)), order: 0))
        }
        let revisions = (steps + [batch.versions]).map { $0.map(\.keyValue.modified.number) }
        #expect(revisions == [[2, 2], [3, 3], [4, 4, 4], [4, 5]])
    }
}
