import Foundation
import Holdfast
import HoldfastTestKit
import Testing

/// Sessions, locks, elections, fencing tokens and recipes in the API of the first release.
@available(*, deprecated)
enum LocksProgram {
    static func locks(_ client: HoldfastClient) async throws {
        let token = try await client.withLock("jobs", waitAtMost: .seconds(30), label: "ann") { (lock: HeldLock) in
            try await client.put("jobs/by", "ann")
            #expect(lock.name == "jobs")
            return lock.token
        }
        #expect(FencingToken("\(token)") == token && token.number > 0)
        try await client.withSession(timeToLive: .seconds(60)) { (session: Session) in
            #expect(session.timeToLive == .seconds(60) && session.remaining > .zero)
            let modes = [LockMode.exclusive, .shared, .permit(of: 2)]
            for (number, mode) in modes.enumerated() {
                let token = try await session.withLock("mode-\(number)", mode) { $0.token }
                #expect(token.number > 0)
                let other = try await session.tryLock("mode-\(number)", mode) { $0.token }
                #expect(other != nil)
            }
            try await client.put("session", "here", lease: session.lease)
        }
        let left = try await client.get("session").content
        #expect(left == nil)
        // The token stays valid after the closure that holds the lock, until another client acquires the lock.
        let error = await #expect(throws: HoldfastError.self) {
            try await withReliance(on: [token]) { try await client.put("jobs/by", "late") }
        }
        #expect(error?.outcome == .notApplied)
    }

    static func leases(_ client: HoldfastClient) async throws {
        let lease: Lease = try await client.grantLease(timeToLive: .seconds(60), id: LeaseID(77))
        try await client.put("leased", "v", lease: lease.id)
        let left = try await client.renew(lease.id)
        let found = try await client.lease(lease.id, withKeys: true)
        let all = try await client.leases()
        #expect(lease.id.number == 77 && left == lease.timeToLive && lease.remaining == left)
        #expect(found.keys == ["leased"] && all == [lease.id])
        try await client.revoke(lease.id)
        let error = await #expect(throws: HoldfastError.self) { try await client.lease(lease.id) }
        #expect(error?.code == .missing)
    }

    static func elections(_ client: HoldfastClient) async throws {
        try await client.withLeadership(of: "office", announcing: "ann") { (leadership: Leadership) in
            #expect(leadership.election == "office" && leadership.token.number > 0)
            try await leadership.announce("ann, now")
            let leader: Leader? = try await client.leader(of: "office")
            #expect(leader == Leader(value: "ann, now", token: leadership.token.number))
            try await client.withLeaders(of: "office") { (leaders: Leaders) in
                for try await leader in leaders {
                    #expect(leader?.value == "ann, now")
                    break
                }
            }
        }
        try await client.withSession { session in
            try await session.withLeadership(of: "office", announcing: "bob") { _ in }
        }
    }

    static func fences(_ client: HoldfastClient) async throws {
        let old = try await client.withLock("file") { $0.token }
        let new = try await client.withLock("file") { $0.token }
        let fence: Fence = client.fence(for: "disk")
        try await fence.advance(to: new)
        try await fence.check(new)
        let error = await #expect(throws: HoldfastError.self) { try await fence.advance(to: old) }
        #expect(error?.code == .staleToken && error?.current == new.number && fence.resource == "disk")

        let folder = FileManager.default.temporaryDirectory.appending(
            path: "holdfast-released-\(UInt32.random(in: 0 ... .max))")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let file = FencedFile(folder.appending(path: "report").path)
        try await file.replace(with: "a,b", under: new)
        let contents = try await file.contents(under: new)
        #expect(contents == "a,b")
    }

    static func recipes(_ client: HoldfastClient) async throws {
        let barrier: Barrier = client.barrier("gate")
        try await barrier.close()
        async let passed: Void = barrier.pass()
        try await barrier.open()
        try await passed

        let counter: Counter = client.counter("visits")
        let sum = try await counter.add(2)
        let value = try await counter.value()
        #expect(sum == 2 && value == 2)

        let queue: WorkQueue = client.queue("work")
        try await queue.put("first")
        try await client.withSession { _ = try await queue.workOnce(in: $0) { #expect($0.value == "first") } }

        let met = try await withThrowingTaskGroup(of: Int.self) { group in
            for number in 1...2 {
                group.addTask {
                    try await client.withSession { try await $0.meet(2, at: "start") { number } }
                }
            }
            return try await group.reduce(0, +)
        }
        #expect(met == 3)

        try await client.withCache(of: "visits") { (cache: KeyCache) in
            #expect(cache["visits"]?.value == "2" && cache.all.count == 1 && cache.revision.number > 0)
        }
        try await client.withRegistration(of: "workers/7", as: "host-a") {
            // The value is written concurrently with this closure.
            while try await client.get("workers/7").content?.value != "host-a" {}
        }
    }
}
