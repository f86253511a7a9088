import Foundation
import Holdfast
import HoldfastTestKit
import Synchronization
import Testing
import TimeTestKit

@Suite(.ownThread, .ownTime(.seconds(600))) struct RegistryTests {
    @Test func `messages come in one order, each once, and a consumer goes on where it was`() async throws {
        try await withTestServer { client in
            let topic = client.topic("events")
            try await topic.configure(keeping: .init(messages: 1_000))
            let first = try await topic.publish("a", "b", "c")
            try await topic.withMessages(from: .oldest) { messages in
                var seen: [String] = []
                for try await message in messages {
                    seen.append("\(message.value)")
                    if seen.count == 2 { try await topic.commit(message.offset + 1, of: "reader") }
                    if seen.count == 3 { break }
                }
                #expect(seen == ["a", "b", "c"])
            }
            try await topic.publish("d")
            try await topic.withMessages(from: .consumer("reader")) { messages in
                var iterator = messages.makeAsyncIterator()
                let next = [try await iterator.next()?.value, try await iterator.next()?.value]
                #expect(next == ["c", "d"])
            }
            try await topic.configure(keeping: .init(messages: 1))
            for _ in 0..<100 { try await topic.publish("later") }
            let error = await #expect(throws: HoldfastError.self) {
                try await topic.withMessages(from: .offset(first)) { for try await _ in $0 {} }
            }
            #expect(error?.code == .offsetGone && error?.current.map { $0 > first } == true)
        }
    }

    @Test func `of many who want a name one gets it`() async throws {
        try await withTestServer { client in
            let names = client.uniqueNames(in: "users")
            for _ in 0..<2 { try await names.define(comparing: ["trim", "ascii-lowercase"]) }
            let other = await #expect(throws: HoldfastError.self) { try await names.define(comparing: ["trim"]) }
            #expect(other?.code == .exists && other?.message.contains("version 1") == true)
            let outcomes = try await withThrowingTaskGroup(of: ClaimOutcome.self) { group in
                for number in 0..<50 { group.addTask { try await names.claim("Ann ", for: "account-\(number)") } }
                var outcomes: [ClaimOutcome] = []
                for try await outcome in group { outcomes.append(outcome) }
                return outcomes
            }
            let granted = outcomes.compactMap { outcome -> Claim? in
                if case .granted(let claim) = outcome { claim } else { nil }
            }
            let claim = try #require(granted.first)
            #expect(granted.count == 1 && claim.value == "Ann " && claim.normalized == "ann")
            let found = try await names.find("ANN")
            #expect(found == claim)
            try await names.transfer("ann", from: claim.owner, to: "account-x")
            let error = await #expect(throws: HoldfastError.self) { try await names.release("ann", of: claim.owner) }
            #expect(error?.code == .notOwner && error?.outcome == .notApplied)
            try await names.release("ann", of: "account-x")
            let left = try await names.find("ann")
            #expect(left == nil)
        }
    }

    @Test func `a fence rejects stale tokens`() async throws {
        try await withTestServer { client in
            let fence = client.fence(for: "file")
            let old = try await client.withLock("file") { $0.token }
            let new = try await client.withLock("file") { $0.token }
            try await fence.advance(to: new)
            try await fence.check(new)
            let error = await #expect(throws: HoldfastError.self) { try await fence.advance(to: old) }
            #expect(error?.code == .staleToken && error?.current == new.number)
        }
    }

    @Test func `a file keeps what the newest holder of the lock wrote`() async throws {
        try await withTestServer { client in
            let path = "/tmp/holdfast-file-\(UInt64.random(in: 0 ... .max))"
            defer { for end in ["", ".fence", ".lock"] { unlink(path + end) } }
            let file = FencedFile(path)
            var tokens: [FencingToken] = []
            for _ in 0..<3 { tokens.append(try await client.withLock("file") { $0.token }) }
            try await file.replace(with: "first", under: tokens[0])
            #expect(chmod(path, 0o640) == 0)
            try await withThrowingTaskGroup(of: Void.self) { [tokens] group in
                for number in 0..<20 {
                    group.addTask { try await file.replace(with: "second \(number)", under: tokens[2]) }
                }
                try await group.waitForAll()
            }
            let error = await #expect(throws: HoldfastError.self) {
                try await file.replace(with: "late", under: tokens[1])
            }
            #expect(error?.code == .staleToken && error?.outcome == .notApplied && error?.current == tokens[2].number)
            let contents = try String(contentsOfFile: path, encoding: .utf8)
            #expect(contents.hasPrefix("second "))
            #expect(error?.message.contains("delete \(path).fence") == true)
            var status = stat()
            #expect(stat(path, &status) == 0 && status.st_mode & 0o777 == 0o640)
            try "no number".write(toFile: "\(path).fence", atomically: false, encoding: .utf8)
            let spoiled = await #expect(throws: HoldfastError.self) {
                try await file.replace(with: "later", under: tokens[2])
            }
            #expect(spoiled?.message.contains("\(path).fence contains no token") == true)
        }
    }

    @Test func `settings replace those that were read, or nothing`() async throws {
        try await withTestServer { client in
            let group = client.partitions(of: "jobs")
            try await group.configure(partitions: 8)
            let table = try await group.table()
            var settings = try table.settings
            settings.pins = [.init(2...3, to: "ann")]
            settings.draining = ["bob"]
            try await group.configure(settings, replacingThoseOf: table)
            let changed = try await group.table()
            #expect(try changed.settings == settings)
            let late = await #expect(throws: HoldfastError.self) {
                try await group.configure(PartitionSettings(partitions: 8), replacingThoseOf: table)
            }
            #expect(late?.code == .failedPrecondition && late?.outcome == .notApplied)
            let before = try await group.table(at: table.revision)
            #expect(try before.settings == PartitionSettings(partitions: 8))
            let groups = try await client.partitionGroups()
            #expect(groups == ["jobs"])
        }
    }

    @Test func `long lists come whole`() async throws {
        try await withPatientClient { client in
            for number in 0..<110 { try await client.uniqueNames(in: "n\(number)").define() }
            let namespaces = try await client.namespaces()
            #expect(Set(namespaces.map(\.name)).count == 110)
            let names = client.uniqueNames(in: "n7")
            let values = (0..<1_010).map { "v\(10_000 + $0)" }
            try await withThrowingTaskGroup(of: Void.self) { group in
                for value in values { group.addTask { _ = try await names.claim(value, for: "ann") } }
                try await group.waitForAll()
            }
            let (all, some) = (try await names.list(), try await names.list(beginningWith: "v1001", limit: 3))
            #expect(all.map(\.value) == values && some.map(\.value) == ["v10010", "v10011", "v10012"])
        }
    }

    /// Records the worker of each partition.
    private final class SharedState: Sendable {
        let workers = Mutex<[Int: String]>([:])

        func begin(_ partition: Int, _ name: String) -> Bool {
            workers.withLock { workers in
                guard workers[partition] == nil else { return false }
                workers[partition] = name
                return true
            }
        }

        func end(_ partition: Int) { workers.withLock { $0[partition] = nil } }
        var names: [String] { workers.withLock { $0.values.sorted() } }
    }

    @Test func `each partition is worked on by one at a time, also while members come and go`()
        async throws
    {
        try await withTestServer { client in
            let group = client.partitions(of: "jobs")
            try await group.configure(partitions: 12)
            let sharedState = SharedState()
            @Sendable func worker(_ name: String) -> Task<Void, any Error> {
                Task.onOwnThread {
                    try await client.withSession { session in
                        try await session.withPartitions(of: group, as: PartitionMember(name, metadata: "host")) {
                            partition in
                            let isAlone = sharedState.begin(partition.number, name)
                            #expect(isAlone)
                            defer { sharedState.end(partition.number) }
                            while !Task.isCancelled {
                                try await client.put(Key("work/\(partition.number)"), Value(name))
                                try? await Task.sleep(for: .milliseconds(10))
                            }
                        }
                    }
                }
            }
            func wait(for shares: [String: Int]) async throws {
                try await eventually { Dictionary(sharedState.names.map { ($0, 1) }, uniquingKeysWith: +) == shares }
            }
            let ann = worker("ann")
            try await wait(for: ["ann": 12])
            let bob = worker("bob")
            try await wait(for: ["ann": 6, "bob": 6])
            let table = try await group.table()
            let owner = table.owner(of: "customer/42")
            #expect(table.count == 12 && owner?.metadata == "host")
            ann.cancel()
            _ = await ann.result
            try await wait(for: ["bob": 12])
            bob.cancel()
            _ = await bob.result
            #expect(sharedState.names.isEmpty)
        }
    }
}
