import Holdfast
import HoldfastTestKit
import Testing
import TimeTestKit

@Suite(.serialized, .ownThread, .ownTime(.seconds(600))) struct ChangeFeedTests {
    @Test func `a feed starts from a snapshot, continues at its position, and commits each batch once`() async throws {
        try await withTestServer { client in
            try await client.put("a", "1")
            let feed = client.changeFeed("all", of: .all)
            #expect(try await failure { try await feed.withChanges { _ in } }?.code == .snapshotNeeded)
            let (snapshot, late) = (try await feed.snapshot(), try await feed.snapshot())
            #expect(try await snapshot.keys.reduce([], +).map(\.key) == ["a"])
            try await feed.commit(snapshot)
            #expect(try await failure { try await feed.commit(late) }?.code == .conflict)
            // 60 changes in each revision: a batch cannot have two of them.
            for round in 0..<3 {
                _ = try await client.transaction {
                    $0.then { for number in 0..<60 { $0.put("b/\(number)", "\(round)") } }
                }
            }
            for round in 0..<3 {
                try await feed.withChanges { changes in
                    let batch = try #require(try await changes.first { _ in true })
                    guard case .put(let first, _) = batch.events[0] else { return #expect(Bool(false)) }
                    #expect(batch.events.count == 60 && first.value == "\(round)")
                    try await feed.withChanges { rival in
                        try await changes.commit(batch)
                        #expect(
                            try await failure { try await rival.commit(batch) { $0.put("twice", "") } }?.code
                                == .conflict)
                    }
                    #expect(
                        try await failure { try await changes.commit(batch) { $0.put("twice", "") } }?.code == .conflict
                    )
                }
            }
            #expect(try await client.get("twice").content == nil)
            let status = try await client.changeFeeds()
            #expect(status.map(\.name) == ["all"] && status[0].lag == 3)
            #expect(
                try await feed.snapshot().keys.reduce(0) { $0 + $1.count } == 61, "the position is not among the keys")
            let other = client.changeFeed("all", of: .prefix("b/"))
            #expect(try await failure { _ = try await other.position() }?.code == .failedPrecondition)
            try await feed.delete()
            #expect(try await feed.position() == nil)
        }
    }

    @Test func `a feed behind the compaction gets an error, and follow builds everything again`() async throws {
        try await withTestServer { root in
            let client = root.withPrefix("app/")
            let feed = client.changeFeed("copies", of: .prefix("users/"))
            try await client.put("users/ann", "1")
            try await during({ try await ApplicationSnippets.feed(client) }) {
                try await eventually { try await feed.position() != nil }
                for value: Value in ["2", "3"] { try await client.put("users/bob", value) }
                try await eventually {
                    try await client.pairs(.prefix("copies/")) == ["copies/users/ann=1", "copies/users/bob=3"]
                }
            }
            try await client.delete("users/ann")
            try await client.compact(to: try await client.put("users/eve", "4"))
            let error = try await failure { try await feed.withChanges { for try await _ in $0 {} } }
            #expect(error?.code == .snapshotNeeded && error?.kind == .historyGone)
            try await during({ try await ApplicationSnippets.feed(client) }) {
                try await eventually {
                    try await client.pairs(.prefix("copies/")) == ["copies/users/bob=3", "copies/users/eve=4"]
                }
            }
            #expect(try await root.changeFeeds().map(\.name) == ["app/copies"])
        }
    }
}
