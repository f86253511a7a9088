package import Holdfast

/// Takes two locks in turn.
package final class LockWorkload: Workload {
    private let holders: Holders

    package init(_ host: any WorkloadHost) { holders = Holders(host) }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(500)) {
            let name = "lock-\(worker.draw(below: 2))"
            do {
                try await worker.client.withSession(timeToLive: worker.timeToLive) { [holders] session in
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
        return nil
    }
}

/// Stands for election, and resigns after a while.
package final class ElectionWorkload: Workload {
    private let holders: Holders

    package init(_ host: any WorkloadHost) { holders = Holders(host) }

    package func work(_ worker: Worker) async throws {
        try await together([{ try await self.campaign(worker) }, { try await self.observe(worker) }])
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
            ? nil : (.goesOn, "leader \(leader.value) does not run")
    }
}

/// Joins a group, and leaves it now and then.
package final class PartitionWorkload: Workload {
    private static let count = 6
    private let holders: Holders

    package init(_ host: any WorkloadHost) { holders = Holders(host) }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.partitions(of: "group").configure(partitions: Self.count)
    }

    package func work(_ worker: Worker) async throws {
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
            try await worker.pause(upTo: .seconds(8))
            // A member that joins makes the others look at their partitions again, which would hide one that has no work.
            while worker.host.isStopping, await hasOwners(worker.client) { try await worker.pause(upTo: .seconds(4)) }
        }
    }

    private func hasOwners(_ client: HoldfastClient) async -> Bool {
        guard let table = try? await client.partitions(of: "group").table() else { return true }
        return table[0].owner != nil
    }

    private func join(_ worker: Worker) async throws {
        try await worker.client.withSession(timeToLive: worker.timeToLive) { [holders] session in
            try await session.withPartitions(
                of: worker.client.partitions(of: "group"), as: PartitionMember(worker.name)
            ) {
                try await holders.hold("partition-\($0.number)", $0.token, in: session, worker)
            }
        }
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

extension Worker {
    var timeToLive: Duration { .seconds([2, 3, 5][draw(below: 3)]) }
}
