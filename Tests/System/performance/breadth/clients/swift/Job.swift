import Glibc
import Holdfast

struct Job: Sendable {
    let endpoints: [String]
    let name: String
    let count: Int
    let workers: Int
    let seconds: Double
    let small = Value([UInt8](repeating: 120, count: 64))

    private func expect(_ found: Int) { if found != count { fail("found \(found) of \(count)") } }

    private func countKeys(in pages: KeyPages) async throws {
        var found = 0
        for try await page in pages { found += page.count }
        expect(found)
    }

    func run(_ operation: String, _ client: HoldfastClient) async throws {
        let key = Key(name)
        let value = operation.hasSuffix("-large") ? Value([UInt8](repeating: 120, count: 1_000_000)) : small
        _ = try await client.get("connected")
        let (began, arrivals) = (now(), Arrivals(self))
        switch operation {
        case "put", "put-large": try await repeating(client) { client, _ in try await client.put(key, value) }
        case "put-ttl":
            try await repeating(client) { client, _ in try await client.put(key, small, timeToLive: .seconds(600)) }
        case "put-once":
            try await repeating(client) { try await $0.put(key, small, id: RequestID("\(name)/\($1)")) }
        case "get", "get-large":
            try await client.put(key, value)
            try await repeating(client) { client, _ in _ = try await client.get(key) }
        case "lock": try await repeating(nil) { client, _ in try await client.withLock(name) { _ in } }
        case "lock-session":
            try await client.withSession { session in
                try await repeating(client) { _, _ in try await session.withLock(name) { _ in } }
            }
        case "section":
            try await repeating(client) { client, _ in
                try await client.withLock(name) { lock in
                    _ = try await client.get(Key(name + ".data"))
                    lock.writeOnRelease { $0.put(Key(name + ".data"), small) }
                }
            }
        case "counter": try await repeating(nil) { client, _ in try await client.counter(key).add() }
        case "transfer":
            try await repeating(nil) { client, _ in
                let pair = (0..<4).shuffled().prefix(2).map { Key("\(name)/\($0)") }
                try await client.transaction(attempts: 10_000) { (scope: TransactionScope) async throws in
                    for (account, amount) in zip(pair, [-1, 1]) {
                        let balance = Int(try await scope.get(account)?.text ?? "") ?? 0
                        scope.put(account, Value("\(balance + amount)"))
                    }
                }
            }
        case "claim":
            try await client.uniqueNames(in: name).createIfMissing()
            try await repeating(client) { _ = try await $0.uniqueNames(in: name).claim("name\($1)", for: "owner") }
        case "claim-all":
            try await client.uniqueNames(in: name).createIfMissing()
            try await repeating(client) { client, number in
                let names = ["a", "b"].map { ClaimRequest("name\(number)\($0)", in: name, for: "owner") }
                _ = try await client.claimAll(names, writing: { $0.put(Key("\(name)/\(number)"), small) })
            }
        case "prefix": try await rounds { expect(try await client.list(.prefix(key)).content.count) }
        case "pages": try await rounds { try await countKeys(in: client.pages(of: .prefix(key))) }
        case "cache":
            try await rounds {
                try await client.withCache(of: .prefix(key)) { if $0[name + "0000000000"] == nil { expect(0) } }
            }
        case "cache-latency":
            let (changes, listener) = AsyncStream<Void>.makeStream()
            try await client.withCache(of: .prefix(key), onChange: { _ in listener.yield() }) { _ in
                var arrived = changes.makeAsyncIterator()
                try await rounds {
                    try await client.put(key, small)
                    await arrived.next()
                }
            }
        case "watch-latency":
            try await client.withWatch(of: .key(key)) { events in
                var batches = events.makeAsyncIterator()
                try await rounds {
                    try await client.put(key, small)
                    while try await batches.next(isolation: nil)?.events.isEmpty == true {}
                }
            }
        case "watch-replay":
            let first = try await client.list(.prefix(key), limit: 1).content[0].created
            try await client.withWatch(of: .prefix(key), after: Revision(first.number - 1)) { events in
                var seen = 0
                for try await batch in events {
                    seen += batch.events.count
                    if seen >= count { report(since: began) }
                }
            }
        case "publish":
            try await client.topic(name).createIfMissing()
            for _ in 0..<count / 1000 { try await client.topic(name).publish(Array(repeating: small, count: 1000)) }
            report(since: began)
        case "subscribe":
            try await client.topic(name).withMessages(from: .oldest) { messages in
                var seen = 0
                for try await _ in messages {
                    seen += 1
                    if seen == count { report(since: began) }
                }
            }
        case "consume":
            var seen = 0
            try await client.topic(name).consume(as: "c\(getpid())") { _ in
                seen += 1
                if seen == count { report(since: began) }
            }
        case "consume-group":
            try await client.topic(name).consume(inGroup: "g\(getpid())", partitions: workers) { _ in arrivals.add() }
        case "queue-put": try await repeating(client) { client, _ in try await client.queue(key).put(small) }
        case "queue-work":
            try await repeating(nil) { client, _ in try await client.queue(key).work { _ in arrivals.add() } }
        case "feed-changes", "feed-snapshot":
            var seen = 0
            try await client.changeFeed(name, of: .prefix("feed/")).follow { pages in
                guard operation == "feed-snapshot" else { fail("the feed has no position") }
                try await countKeys(in: pages)
                report(since: began)
            } apply: { batch, _ in
                seen += batch.events.count
                if seen >= count { report(since: began) }
            }
        case "candidate":
            say("ready")
            try await client.withLeadership(of: key, announcing: "x", timeToLive: .seconds(seconds)) { _ in
                say("lead")
                await nextLine()
            }
            await nextLine()
        case "member": try await join(client.partitions(of: name))
        case "steady":
            while true {
                if (try? await client.put(key, small)) != nil { say("ok 0") }
                try await Task.sleep(for: .milliseconds(20))
            }
        default: fail("unknown operation \(operation)")
        }
    }

    private func join(_ group: PartitionGroup) async throws {
        try await group.createIfMissing(partitions: count)
        say("ready")
        await nextLine()
        let member = Task {
            try await group.join(as: PartitionMember("m\(getpid())"), timeToLive: .seconds(seconds)) { partition in
                say("+ \(partition.number)")
                try? await Task.sleep(for: .seconds(600))
                say("- \(partition.number)")
            }
        }
        await nextLine()
        member.cancel()
        await nextLine()
    }
}
