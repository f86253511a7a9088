internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// Uses a counter with limits, a sequence, double barriers, and a lease with keys.
package final class RecipeWorkload: Workload {
    private let host: WorkloadHost
    private let arrivals = Guarded<[Key: Int]>([:])
    private let (numbers, requested, lastLease) = (Guarded<Set<UInt64>>([]), Guarded(0), Guarded(0))

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await together([
            {
                try await worker.takeTurns(every: .milliseconds(600), expecting: [.notFound]) {
                    switch worker.draw(below: 3) {
                    case 0: try await self.count(worker)
                    case 1: try await self.allocate(worker)
                    default: try await self.attachKeys(worker.client)
                    }
                }
            },
            {
                try await worker.takeTurns(every: .seconds(1)) {
                    try await worker.runShift(upTo: .seconds(6)) { try await self.meet(worker) }
                }
            },
        ])
    }

    private func count(_ worker: Worker) async throws {
        let stock = worker.client.counter("stock")
        let sum = try await stock.add(worker.draw(below: 7) - 3, within: 0...4)
        for value in [sum ?? 0, try await stock.value()] where !(0...4).contains(value) {
            host.violate(.linearizable, "a counter of 0 to 4 is \(value)")
        }
        host.log("changed the stock")
    }

    private func allocate(_ worker: Worker) async throws {
        var request = AllocateRequest()
        (request.sequence, request.count) = ("invoices", UInt64(1 + worker.draw(below: 3)))
        requested.change { [count = request.count] in $0 += Int(count) }
        let first = (try await worker.client.changeWithoutID(.uniqueAllocate, request) as AllocateResponse).first
        for number in first..<first + request.count {
            let isNew = numbers.change { $0.insert(number).inserted }
            if !isNew || number > requested.value {
                host.violate(.once, "a sequence gave \(number) \(isNew ? "after a gap" : "twice")")
            }
        }
        host.log("allocated \(first)")
    }

    private func attachKeys(_ client: HoldfastClient) async throws {
        let (lease, prefix) = (try await client.grantLease(timeToLive: .seconds(3)).id, "leased/\(lastLease.next())/")
        let keys = [Key("\(prefix)a"), Key("\(prefix)b")]
        _ = try await client.transaction { $0.then { for key in keys { $0.put(key, "", lease: lease) } } }
        let listed = try await client.leases().contains(lease)
        let attached = try await client.lease(lease, withKeys: true).keys
        try await client.revoke(lease)
        let left = try await client.count(.prefix(Key(prefix))).content
        if !listed || attached.sorted() != keys || left > 0 {
            host.violate(.keysOfLease, "lease \(lease): listed \(listed), keys \(attached), \(left) left after its end")
        }
        host.log("revoked lease \(lease)")
    }

    private func meet(_ worker: Worker) async throws {
        let name = Key("meetings/\(Int(host.now / .seconds(4)))")
        try await worker.withSession { [self] session in
            arrivals.change { $0[name, default: 0] += 1 }
            try await session.withDoubleBarrier(count: 2, at: name) {
                if arrivals.value[name] == 1 { host.violate(.linearizable, "\(name) began with one participant") }
                try await worker.pause(upTo: .milliseconds(500))
            }
            host.log("has left \(name)")
        }
    }
}
