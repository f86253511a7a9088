package import Holdfast

/// Campaigns in an election, and resigns after a while. An operator deletes the keys of some winners.
package final class ElectionWorkload: Workload {
    package static let survivesRecovery = true
    private let holders: Holders

    package init(_ host: WorkloadHost) { holders = Holders(host) }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.campaign(worker) }, { try await self.observe(worker) }, { try await self.depose(worker) },
            {
                try await self.holders.probe(["election"], worker) { _ in
                    try await worker.client.leader(of: "election")?.token
                }
            },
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
                // Does what `campaign` does, but with access to the session.
                try await worker.client.repeatingAfterLoss {
                    let wanted = Acquisition(.election("election", announcing: Value(worker.name)))
                    var (isWaiting, hasWon) = (false, false)
                    do {
                        try await worker.client.hold(
                            wanted, timeToLive: worker.timeToLive, afterEntry: { isWaiting = true }
                        ) { hold in
                            (isWaiting, hasWon) = (false, true)
                            let steps = worker.host.isStopping ? .max : worker.draw(below: 8)
                            try await holders.hold("election", hold.tokens[0], in: hold.session, steps: steps, worker)
                        }
                    } catch let error as HoldfastError {
                        // The first request may have entered the queue without a response.
                        let hasLeft =
                            isWaiting ? error.cause == .unconfirmedLease : !hasWon && error.kind == .unavailable
                        if hasLeft, error.outcome == .unknown {
                            worker.host.violate(
                                .goesOn, "\(worker.name) has left the queue because of an outage: \(error)")
                        }
                        throw error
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
