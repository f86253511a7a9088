import Holdfast
import HoldfastTestKit
import Testing
import TimeTestKit

/// Counts the writes that much work at once causes. The time is simulated, so the counts do not depend on the machine.
@Suite(.ownThread, .ownTime(.seconds(600))) struct BacklogTests {
    @Test func `the partitions of a handover are released in few requests`() async throws {
        try await simulate(members: 1, seeds: 0..<1) { world in
            try await world.afterFaults { client in
                let (group, begun) = (client.partitions(of: "g"), Record<String>())
                try await group.configure(partitions: 256)
                @Sendable func join(_ name: String) async throws {
                    try await group.join(as: PartitionMember(name)) { _ in
                        begun.add(name)
                        try await client.clock.sleep(for: .seconds(3_600))
                    }
                }
                async let _ = join("first")
                while begun.all.count < 256 { try await client.clock.sleep(for: .milliseconds(100)) }
                let before = try await group.table().revision
                async let _ = join("second")
                while begun.all.count < 256 + 128 { try await client.clock.sleep(for: .milliseconds(100)) }
                let writes = try await group.table().revision.number - before.number
                world.expect(writes < 20, "128 partitions have moved with \(writes) writes")
            }
        }
    }

    @Test func `batches without operations share a commit, also if a later one fails`() async throws {
        struct Crash: Error {}
        try await simulate(members: 1, seeds: 0..<1) { world in
            try await world.afterFaults { client in
                let feed = client.changeFeed("f", of: .prefix("a/"))
                try await feed.commit(try await feed.snapshot())
                var sizes: [Int] = []
                for _ in 0..<10 {
                    _ = try await client.transaction { $0.then { for key in 0..<60 { $0.put("a/\(key)", "") } } }
                }
                let last = try await client.count(.all).revision
                do {
                    try await feed.follow { _ in
                    } apply: { batch, _ in
                        guard batch.revision < last else { throw Crash() }
                        sizes.append(batch.events.count)
                    }
                } catch is Crash {}
                world.expect(sizes == Array(repeating: 60, count: 9), "the batches have \(sizes) changes")
                world.expect(try await feed.position()?.number == last.number - 1, "a finished batch is not committed")
                let commits = try await client.get("holdfast/feeds/f").content?.version ?? 0
                world.expect(commits <= 3, "the feed has made \(commits) commits")
            }
        }
    }
}
