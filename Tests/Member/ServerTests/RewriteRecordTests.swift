import Coordination
import TestKit
import Testing

@testable import Server
@testable import MemberSetup

/// When a member rewrites its files by itself.
@Suite struct RewriteRecordTests {
    private let start: Int64 = 1_800_000_000
    private let hour: Int64 = 3_600

    @Test("nothing is due until something is compacted, and again after the rewrite")
    func needless() {
        var record = RewriteRecord(storeID: 7)
        record.note(CompactionMark(CoordinationState()), erasedAt: nil, now: start)
        expectNil(record.dueTime(position: 0, of: 3))
        let mark = CompactionMark(keys: 5, registries: 4, erasure: 9)
        record = RewriteRecord(storeID: 7, covered: mark)
        record.note(mark, erasedAt: start, now: start + hour)
        expectNil(record.dueTime(position: 0, of: 3))
    }

    @Test(
        "members are due within 13 hours of a compaction, and hours apart",
        arguments: [0, 1, 20_000, 43_199] as [Int64])
    func turns(_ seconds: Int64) throws {
        var record = RewriteRecord(storeID: 7)
        record.note(CompactionMark(keys: 5), erasedAt: nil, now: start + seconds)
        let times = try (0..<3).map { try #require(record.dueTime(position: $0, of: 3)) - start - seconds }.sorted()
        expectTrue(times[0] >= hour && times[2] < 13 * hour)
        expectEqual([times[1] - times[0], times[2] - times[1]], [4 * hour, 4 * hour])
    }

    @Test("neither restarts nor later compactions postpone it, and an erasure counts from its own time")
    func progress() {
        var record = RewriteRecord(storeID: 7, covered: CompactionMark(keys: 2, registries: 3, erasure: 4))
        record.note(CompactionMark(keys: 5, registries: 3, erasure: 4), erasedAt: 1, now: start)
        record = RewriteRecord(storeID: 7, text: record.text)
        record.note(CompactionMark(keys: 2, registries: 3, erasure: 4), erasedAt: 1, now: start + hour)
        record.note(CompactionMark(keys: 6, registries: 3, erasure: 4), erasedAt: 1, now: start + hour)
        expectEqual(record.waitingSince, start)
        record.note(CompactionMark(keys: 6, erasure: 9), erasedAt: start - 30 * hour, now: start + hour)
        expectEqual(record.waitingSince, start - 30 * hour)
    }

    @Test(
        "a damaged record, or that of another directory, claims no rewrite",
        arguments: ["", "7 1 2 3 4", "7 1 2 3\n", "8 1 2 3 4\n", "7 1 -2 3 4\n"])
    func invalid(_ text: String) { expectEqual(RewriteRecord(storeID: 7, text: text), RewriteRecord(storeID: 7)) }

    @Test("a backup expires when as many later intervals have begun as are kept")
    func expiryOfBackup() {
        var schedule = BackupSchedule(interval: 100, started: 0)
        schedule.place = (1, 2)
        expectEqual([1_051, 1_150, 1_151].map { schedule.expiry(ofBackupAt: $0, keeping: 3) }, [1_350, 1_350, 1_450])
    }
}
