import MVCC
import TestKit
import Testing

@testable import Coordination

/// The log alone determines the holder of a lock.
@Suite("Queues of locks and elections") struct EtcdLockQueueTests {
    typealias Log = LeaseTests.Log

    private let queue = EtcdLockQueue(Array("a".utf8))

    private func enter(
        _ log: inout Log, _ lease: Int64, _ aim: EtcdLockAcquisition.Aim = .lock, of queue: EtcdLockQueue? = nil
    ) throws -> EtcdLockAcquisition.Standing {
        let acquisition = EtcdLockAcquisition(aim, of: queue ?? self.queue, lease: LeaseID(lease))
        try acquisition.transaction.validate()
        guard case .transaction(let result) = try log.add(.transaction(acquisition.transaction)).result.get() else {
            throw Log.NotUnderstood()
        }
        return try #require(acquisition.standing(in: result))
    }

    /// Whether no other entry of the queue comes before this one.
    private func holds(_ place: EtcdLockEntry, _ log: Log, of queue: EtcdLockQueue? = nil) throws -> Bool {
        log.state.locks.standing(of: place.created.number, in: .election(queue ?? self.queue)) == .holds
    }

    @Test("keys are where etcd's clients look for them")
    func layout() {
        expectEqual(queue.key(of: LeaseID(0x0ABC_DEF1)), Array("a/abcdef1".utf8))
        expectEqual(queue.key(of: LeaseID(.max)), Array("a/7fffffffffffffff".utf8))
        expectEqual(queue.range, KeyRange(key: Array("a/".utf8), end: Array("a0".utf8)))
        expectEqual(EtcdLockQueue([]).range, KeyRange(key: [0x2F], end: [0x30]))
    }

    @Test("the first holds, others are behind it in their order, and each that holds later has a higher token")
    func order() throws {
        var log = Log()
        var places: [EtcdLockEntry] = []
        for lease in 1...4 as ClosedRange<Int64> {
            _ = try log.grant(lease)
            let standing = try enter(&log, lease)
            expectTrue(try standing.isNew && holds(standing.place, log) == (lease == 1))
            places.append(standing.place)
        }
        var token = Revision.zero
        for (number, place) in places.enumerated() {
            expectTrue(try holds(place, log) && place.created > token)
            token = place.created
            for later in places[(number + 1)...] {
                expectTrue(try !holds(later, log))
                let before = try log.state.range(RangeQuery(queue.range)).keyValues.map(\.created)
                    .filter { $0 < later.created }.max()
                expectEqual(before, places[try #require(places.firstIndex(of: later)) - 1].created)
            }
            try log.add(.transaction(place.release))
        }
        expectTrue(try log.state.range(queue.oldest).keyValues.isEmpty)
    }

    @Test("entering again changes nothing: same position, same token")
    func again() throws {
        var log = Log()
        _ = try (log.grant(1), log.grant(2))
        let (first, second) = (try enter(&log, 1), try enter(&log, 2))
        let revision = log.state.revision
        let repeated = [try enter(&log, 1), try enter(&log, 2)]
        expectTrue(repeated.map(\.place) == [first.place, second.place] && repeated.map(\.isNew) == [false, false])
        try expectEqual(repeated.map { try holds($0.place, log) }, [true, false])
        expectEqual(log.state.revision, revision)
    }

    @Test("entering needs a valid lease, and an entry is removed at the index at which its lease ends")
    func leases() throws {
        var log = Log()
        let acquisition = EtcdLockAcquisition(.lock, of: queue, lease: LeaseID(9))
        try expectEqual(log.add(.transaction(acquisition.transaction)).result, .failure(.leaseNotFound))
        _ = try (log.grant(1, seconds: 10), log.grant(2, seconds: 100))
        let (first, second) = (try enter(&log, 1), try enter(&log, 2))
        log.seconds = 50
        expectTrue(try holds(first.place, log) && !holds(second.place, log))
        try expectEqual(log.expire(), [LeaseID(1)])
        expectTrue(try !holds(first.place, log) && holds(second.place, log))
        // The same lease joins again: at the end of the queue, with a higher token.
        _ = try log.grant(1)
        let back = try enter(&log, 1)
        expectTrue(try back.isNew && !holds(back.place, log) && back.place.created > second.place.created)
    }

    @Test("a plain key under the prefix is in no queue")
    func plainKeys() throws {
        var log = Log()
        try log.add(.put(PutOperation(key: Array("a/by hand".utf8), value: [])))
        _ = try log.grant(1)
        let standing = try enter(&log, 1)
        expectTrue(try holds(standing.place, log))
        // Locks with similar names are independent.
        let other = EtcdLockQueue(Array("a!".utf8))
        let place = try enter(&log, 1, of: other).place
        expectTrue(try holds(place, log, of: other))
    }

    @Test("leaving the queue does not delete a key that another client has written since")
    func release() throws {
        var log = Log()
        _ = try log.grant(1)
        let old = try enter(&log, 1).place
        try log.add(.deleteRange(DeleteRangeOperation(KeyRange(key: old.key))))
        let new = try enter(&log, 1).place
        expectTrue(new.key == old.key && new.created > old.created)
        try log.add(.transaction(old.release))
        expectTrue(new.exists(in: log.state.view) && !old.exists(in: log.state.view))
        try log.add(.transaction(new.release))
        expectTrue(!new.exists(in: log.state.view))
    }

    @Test("a candidate proclaims when it enters, again with a new value, and only while its entry exists")
    func proclaiming() throws {
        var log = Log()
        _ = try log.grant(1)
        let standing = try enter(&log, 1, .leadership(value: [1]))
        func value() -> [UInt8]? { log.state.view.get(standing.place.key)?.value }
        expectTrue(try holds(standing.place, log) && value() == [1])
        let revision = log.state.revision
        expectTrue(
            try enter(&log, 1, .leadership(value: [1])).place == standing.place && log.state.revision == revision)
        try expectEqual(enter(&log, 1, .leadership(value: [2])).place, standing.place)
        expectTrue(value() == [2] && log.state.revision == revision.next)
        try log.add(.transaction(standing.place.proclaim([3], lease: LeaseID(1))))
        expectEqual(value(), [3])
        // No lease is given, so the key keeps its lease.
        try log.add(.transaction(standing.place.proclaim([4], lease: .none)))
        expectTrue(value() == [4] && log.keys(of: 1) == [standing.place.key])
        try log.add(.revokeLease(LeaseID(1)))
        let late = try log.add(.transaction(standing.place.proclaim([5], lease: .none))).result
        expectTrue(late == .success(.transaction(TransactionResult(succeeded: false))) && value() == nil)
    }

    @Test("entering needs permission to read the queue and write the key")
    func permissions() throws {
        let acquisition = EtcdLockAcquisition(.leadership(value: [1]), of: queue, lease: LeaseID(1))
        var reads: [KeyRange] = []
        var writes: [KeyRange] = []
        var leases: [LeaseID] = []
        let everything = Command.transaction(acquisition.transaction).allEffects { effect in
            switch effect {
            case .reads(let range): reads.append(range)
            case .writes(let range): writes.append(range)
            case .attaches(let lease): leases.append(lease)
            }
            return true
        }
        expectTrue(everything && reads.contains(queue.range))
        expectTrue(Set(writes) == [KeyRange(key: acquisition.key)] && Set(leases) == [LeaseID(1)])
    }
}
