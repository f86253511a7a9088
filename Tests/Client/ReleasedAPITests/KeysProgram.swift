import Holdfast
import HoldfastTestKit
import Testing

/// Keys, transactions and watches in the API of the first release.
@available(*, deprecated)
enum KeysProgram {
    static func keys(_ client: HoldfastClient) async throws {
        let first: Revision = try await client.put("people/ann", "here")
        try await client.put(Key(Array("people/bob".utf8)), Value("there"))
        let read: Read<KeyValue?> = try await client.get("people/ann")
        let ann = try #require(read.content)
        #expect(ann.key == "people/ann" && ann.value.text == "here" && ann.created == first && ann.modified == first)
        #expect(ann.version == 1 && ann.lease == nil && read.revision == first.next)
        let old = try await client.get("people/bob", at: first)
        #expect(old.content == nil)
        let local = try await client.get("people/ann", Consistency.local)
        #expect(local.content?.value == "here")

        let people = KeyRange.prefix("people/")
        let names = try await client.list(people, limit: 1, withValues: false).content.map(\.key)
        #expect(names == ["people/ann"])
        let rest = try await client.list(.range("people/b"..<"people/c")).content.map(\.value)
        #expect(rest == ["there"])
        let count = try await client.count(.from("people/")).content
        #expect(count == 2)
        guard case .range(let range) = people.form else { throw Unexpected("\(people.form)") }
        #expect(range.lowerBound == "people/")
        #expect(KeyRange.key("a").form == .key("a") && KeyRange.all.form == .from(Key([0])))

        switch try await client.compareAndSet("people/ann", expected: .value("here"), to: "away") {
        case .set(let revision): #expect(revision > first)
        case .otherwise(let current): throw Unexpected("\(String(describing: current))")
        }
        for expectation in [Expectation.missing, .revision(first)] {
            guard
                case .otherwise(let current) = try await client.compareAndSet(
                    "people/ann", expected: expectation, to: "")
            else { throw Unexpected("\(expectation) holds") }
            #expect(current?.value == "away")
        }
        let deleted = try await client.delete(people)
        #expect(deleted.content == 2)
        try await client.compact(to: deleted.revision)
        let error = await #expect(throws: HoldfastError.self) { try await client.get("people/ann", at: first) }
        #expect(error?.code == .compacted && error?.outcome == .notApplied)
    }

    static func transactions(_ client: HoldfastClient) async throws {
        let since = try await client.put("balance/ann", "100")
        let condition = Transaction.Condition.comparison(.init("balance/ann", .greater, .version(0)))
        let outcome: Transaction.Outcome = try await client.transaction {
            $0.when(.exists("balance/ann"), .missing("balance/bob"), .value("balance/ann", equals: "100"))
            $0.when(.revision("balance/ann", equals: since), .unchanged("balance/ann", since: since), condition)
            $0.then {
                $0.put("balance/ann", "90")
                $0.get("balance/ann")
                $0.delete("balance/bob")
            }
        }
        guard case .succeeded(let revision, let responses) = outcome else { throw Unexpected("\(outcome)") }
        #expect(outcome.isSuccess && revision > since && responses.count == 3)
        guard case .get(let found) = responses[1] else { throw Unexpected("\(responses)") }
        #expect(responses[0] == .put && found.map(\.value) == ["90"] && responses[2] == .deleted(0))
        let properties: [Transaction.Comparison.Property] = [
            .value("90"), .version(2), .created(since), .modified(revision), .lease(nil),
        ]
        let other = try await client.transaction { transaction in
            for property in properties {
                transaction.when(.comparison(Transaction.Comparison("balance/ann", .equal, property)))
            }
            transaction.when(.comparison(.init("balance/ann", .notEqual, .version(2))))
            transaction.otherwise { $0.get("balance/ann") }
        }
        guard case .otherwise(_, let answers) = other else { throw Unexpected("\(other)") }
        #expect(answers.count == 1)
    }

    /// Returns the changed keys with their changes.
    static func watches(_ client: HoldfastClient) async throws {
        let start = try await client.put("config/a", "1")
        try await client.put("config/b", "2")
        try await client.delete("config/a")
        let seen = try await client.withChanges(of: .prefix("config/"), after: start, withPrevious: true) { changes in
            try await told(by: changes, 2)
        }
        #expect(seen == ["config/b is 2", "config/a is gone, was 1"])

        try await client.withSnapshotAndChanges(of: .prefix("config/")) { snapshot, changes in
            #expect(snapshot.content.map(\.key) == ["config/b"])
            try await client.put("config/c", "3")
            let seen = try await told(by: changes, 1)
            #expect(seen == ["config/c is 3"])
        }
    }

    private static func told(by changes: Changes, _ count: Int) async throws -> [String] {
        var seen: [String] = []
        var iterator: Changes.Iterator = changes.makeAsyncIterator()
        while seen.count < count, let batch: ChangeBatch = try await iterator.next() {
            for change: Change in batch.changes {
                #expect(change.revision <= batch.revision && change.key != "")
                switch change {
                case .put(let keyValue, previous: _): seen.append("\(keyValue.key) is \(keyValue.value)")
                case .deleted(let key, at: _, let previous):
                    seen.append("\(key) is gone, was \(previous.map { "\($0.value)" } ?? "not told")")
                }
            }
        }
        return seen
    }
}

struct Unexpected: Error, CustomStringConvertible {
    var description: String
    init(_ description: String) { self.description = description }
}
