internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Takes two locks in turn. An operator releases some.
package final class LockWorkload: Workload {
    package static let survivesRecovery = true
    private let holders: Holders

    package init(_ host: any WorkloadHost) { holders = Holders(host) }

    package func work(_ worker: Worker) async throws {
        try await together([{ try await self.lock(worker) }, { try await self.release(worker) }])
    }

    private func release(_ worker: Worker) async throws {
        try await holders.evictNowAndThen(worker) {
            var request = PlaceRequest()
            request.name = "lock-\(worker.draw(below: 2))"
            guard let holder = try await worker.client.lockStatus(request.name).holders.first else { return }
            request.token = holder.token
            try await holders.evict(holder.token) {
                let _: PlaceResponse = try await worker.client.change(.locksRelease, request)
            }
        }
    }

    private func lock(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(500)) {
            let name = "lock-\(worker.draw(below: 2))"
            do {
                try await worker.withSession { [holders] session in
                    try await session.withLock(name, waitAtMost: worker.draw(below: 2) == 0 ? nil : .seconds(1)) {
                        lock in
                        try await holders.hold(name, lock.token, in: session, steps: worker.draw(below: 3), worker)
                    }
                }
            } catch let error as HoldfastError where error.kind == .notFound {
                // The lease has expired before the request arrived.
                worker.host.log("failed: \(error)")
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        for name in ["lock-0", "lock-1"] where try await !client.lockStatus(name).holders.isEmpty {
            return (.goesOn, "\(name) is still held")
        }
        return holders.unfinished
    }
}

/// Stands for election, and resigns after a while. An operator deletes the keys of some leaders.
package final class ElectionWorkload: Workload {
    package static let survivesRecovery = true
    private let holders: Holders

    package init(_ host: any WorkloadHost) { holders = Holders(host) }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.campaign(worker) }, { try await self.observe(worker) }, { try await self.depose(worker) },
        ])
    }

    private func depose(_ worker: Worker) async throws {
        try await holders.evictNowAndThen(worker) {
            let candidates = try await worker.client.list(.prefix("election/")).content
            guard let leader = candidates.min(by: { $0.created < $1.created }) else { return }
            try await holders.evict(leader.created.number) {
                _ = try await worker.client.transaction {
                    $0.when(.revision(leader.key, equals: leader.modified))
                    $0.then { $0.delete(.key(leader.key)) }
                }
            }
        }
    }

    private func observe(_ worker: Worker) async throws {
        try await worker.keep("an observer of an election") {
            try await worker.client.withLeaders(of: "election") { leaders in
                var last: Int64 = 0
                for try await case let leader? in leaders {
                    if leader.token < last {
                        worker.host.violate(.risingTokens, "an observer saw leader \(leader.token) after \(last)")
                    }
                    last = leader.token
                }
            }
        }
    }

    private func campaign(_ worker: Worker) async throws {
        try await worker.keep("a campaign") { [holders] in
            while true {
                // As `campaign`, which does not show its session.
                try await worker.client.withRenewedSessions(timeToLive: worker.timeToLive) { session in
                    try await session.withLeadership(of: "election", announcing: Value(worker.name)) { leadership in
                        let steps = worker.host.isStopping ? .max : worker.draw(below: 8)
                        try await holders.hold("election", leadership.token, in: session, steps: steps, worker)
                    }
                }
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        guard let leader = try await client.leader(of: "election") else {
            return (.goesOn, "the election has no leader")
        }
        return holders.isRunning("election", token: leader.token)
            ? holders.unfinished : (.goesOn, "leader \(leader.value) does not run")
    }
}

/// Joins a group, and leaves it now and then.
package final class PartitionWorkload: Workload {
    package static let survivesRecovery = true
    private static let count = 6
    private let holders: Holders

    package init(_ host: any WorkloadHost) { holders = Holders(host) }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.partitions(of: "group").configure(partitions: Self.count)
    }

    package func work(_ worker: Worker) async throws {
        try await together([{ try await self.takeShifts(worker) }, { try await self.releaseLate(worker) }])
    }

    /// Sends a release for an earlier epoch of a partition, as a request does that was delayed. It must change nothing.
    private func releaseLate(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(5)) {
            let (table, number) = (
                try await worker.client.partitions(of: "group").table(), worker.draw(below: Self.count)
            )
            guard table[number].owner != nil else { return }
            var request = ReleasePartitionsRequest()
            (request.group, request.member) = ("group", table.memberNumber(owning: number))
            (request.partitions, request.epochs) = ([UInt64(number)], [table[number].epoch - 1])
            do {
                let _: PartitionsResponse = try await worker.client.change(.partitionsRelease, request)
            } catch let error as HoldfastError where error.kind == .notFound || error.code == .notOwner {
                worker.host.log("failed: \(error)")
            }
        }
    }

    private func takeShifts(_ worker: Worker) async throws {
        // Some members stay all the time.
        let shiftMax: Duration = [.seconds(1), .seconds(10), .seconds(1_000)][worker.draw(below: 3)]
        while true {
            do {
                try await withThrowingTaskGroup(of: Void.self) { shift in
                    shift.addTask { try await self.join(worker) }
                    shift.addTask {
                        repeat { try await worker.pause(upTo: shiftMax) } while worker.host.isStopping
                    }
                    defer { shift.cancelAll() }
                    try await shift.next()
                }
            } catch let error as HoldfastError
                where error.isExplainedByFaults || error.code == .taken || error.kind == .notFound
            {
                worker.host.log("left the group: \(error)")
            }
            try await worker.pause(upTo: shiftMax < .seconds(2) ? .seconds(3) : .seconds(8))
            // A member that joins makes the others look at their partitions again, which would hide one that has no work.
            while worker.host.isStopping, await hasOwners(worker.client) { try await worker.pause(upTo: .seconds(4)) }
        }
    }

    private func hasOwners(_ client: HoldfastClient) async -> Bool {
        guard let table = try? await client.partitions(of: "group").table() else { return true }
        return table[0].owner != nil
    }

    private func join(_ worker: Worker) async throws {
        let group = worker.client.partitions(of: "group")
        let (stopped, stop) = AsyncStream.makeStream(of: (partition: Partition, at: Duration).self)
        try await worker.withSession { [self] session in
            try await together([
                {
                    try await session.withPartitions(of: group, as: PartitionMember(worker.name)) { partition in
                        defer { stop.yield((partition, worker.host.now)) }
                        try await self.holders.hold(
                            "partition-\(partition.number)", partition.token, in: session, worker)
                    }
                },
                {
                    for await (partition, time) in stopped {
                        try await self.checkReleased(partition, stoppedAt: time, worker)
                    }
                },
            ])
        }
    }

    /// Without faults, a partition whose work has stopped is released at once.
    private func checkReleased(_ partition: Partition, stoppedAt: Duration, _ worker: Worker) async throws {
        try await worker.client.clock.sleep(for: stoppedAt + .seconds(1) - worker.host.now)
        let table = try? await worker.client.partitions(of: "group").table()
        try Task.checkCancellation()
        guard let place = table?[partition.number], place.owner == worker.name, place.epoch == partition.token.number,
            let calm = worker.host.calmSince, calm + .seconds(2) < stoppedAt
        else { return }
        worker.host.violate(
            .partitionsRun, "\(worker.name) owns partition \(partition.number), and its work has stopped")
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let table = try await client.partitions(of: "group").table()
        for number in 0..<Self.count where !holders.isRunning("partition-\(number)", token: table[number].epoch) {
            return (
                .partitionsRun, "no work runs for partition \(number), which \(table[number].owner ?? "nobody") owns"
            )
        }
        return nil
    }
}
