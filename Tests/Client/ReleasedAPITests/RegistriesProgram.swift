import Holdfast
import HoldfastTestKit
import Testing

/// Topics, unique names and partitions in the API of the first release.
@available(*, deprecated)
enum RegistriesProgram {
    static func topics(_ client: HoldfastClient) async throws {
        let topic: Topic = client.topic("events")
        try await topic.configure(keeping: Topic.Retention(messages: 100, bytes: 1 << 20, age: .seconds(3600)))
        let first = try await topic.publish("a", "b")
        try await topic.publish([Value("c")])
        try await topic.commit(first + 1, of: "reader")
        for (start, expected) in [(Topic.Start.oldest, "a"), (.offset(first + 2), "c"), (.consumer("reader"), "b")] {
            let message = try await topic.withMessages(from: start) { (messages: Messages) -> Message? in
                for try await message in messages { return message }
                return nil
            }
            #expect(message?.value.text == expected && message?.topic == "events" && message?.user == "")
        }
        let status: TopicStatus = try await topic.status()
        #expect(status.name == "events" && status.first == first && status.next == first + 3)
        #expect(status.messages == 3 && status.bytes > 0 && status.consumers == ["reader": first + 1])
        #expect(status.retention.messages == 100)
        let names = try await client.topics().map(\.name)
        #expect(names.contains("events"))
        try await client.withMessages(of: ["events": .oldest]) { messages in
            for try await message in messages {
                #expect(message.offset == first && message.revision.number > 0)
                break
            }
        }
        try await topic.delete()
    }

    static func names(_ client: HoldfastClient) async throws {
        let names: UniqueNames = client.uniqueNames(in: "users")
        try await names.define(comparing: ["trim"], allowed: "")
        var policy = NamePolicy(comparing: ["trim", "ascii-lowercase"])
        policy.bytesMax = 20
        policy.reserved = ["admin"]
        policy.indexesOwners = true
        let definition: NamespaceDefinition = try #require(try await names.definition())
        let effect: NamePolicyEffect = try await names.define(policy, replacing: definition.version)
        #expect(effect.version > definition.version && effect.moved == 0 && effect.conflicts.isEmpty)

        guard case .granted(let claim) = try await names.claim("Ann", for: "account-7", metadata: "first") else {
            throw Unexpected("the name is taken")
        }
        #expect(claim.value == "Ann" && claim.normalized == "ann" && claim.owner == "account-7" && claim.lease == nil)
        #expect(claim.metadata == "first" && claim.token.number > 0)
        guard case .taken(let since) = try await names.claim("ann", for: "account-8") else {
            throw Unexpected("two have the name")
        }
        #expect(since.number == claim.token.number)
        let (taken, free, unfit) = (
            try await names.state(of: "ann"), try await names.state(of: "bob"), try await names.state(of: "admin")
        )
        #expect(taken == .taken(claim) && free == .free)
        if case .unfit(let reason) = unfit { #expect(reason != "") } else { #expect(unfit == .blocked) }
        try await names.rename("ann", to: "anna", of: "account-7")
        try await names.transfer("anna", from: "account-7", to: "account-9")
        let (found, all) = (try await names.find("anna"), try await names.list(of: "account-9"))
        #expect(found?.owner == "account-9" && all.map(\.normalized) == ["anna"])
        guard case .granted = try await names.claim("later", for: "account-9", lasting: .seconds(600)) else {
            throw Unexpected("the name is taken")
        }
        try await names.confirm("later", of: "account-9")
        try await names.release("anna", of: "account-9")
        let namespaces = try await client.namespaces()
        #expect(namespaces.map(\.name) == ["users"] && namespaces[0].claims == 1)
    }

    static func partitions(_ client: HoldfastClient) async throws {
        let group: PartitionGroup = client.partitions(of: "orders")
        try await group.configure(partitions: 4)
        let owner = PartitionOwner("worker-7", metadata: "host-a", zone: "z", weight: 2)
        try await client.withSession { session in
            try await withThrowingTaskGroup(of: Void.self) { tasks in
                tasks.addTask {
                    try await session.workOnPartitions(of: group, as: owner) { (partition: Partition) in
                        #expect(partition.group == "orders" && partition.token.number > 0)
                        try await client.put("orders/\(partition.number)/by", "worker-7")
                        try await Task.sleep(for: .seconds(600))
                    }
                }
                try await group.withTables { (tables: PartitionTables) in
                    for try await table in tables where table.owner(of: 3) != nil {
                        try check(table, owner)
                        break
                    }
                }
                tasks.cancelAll()
                while await tasks.nextResult() != nil {}
            }
        }
        let place = PartitionPlace(owner: "a", epoch: 3, next: "b", isRecalled: true)
        #expect(place.owner == "a" && place.epoch == 3 && place.next == "b" && place.isRecalled)
        var changed = place
        changed.next = nil
        changed.isRecalled = false
        #expect(changed == PartitionPlace(owner: "a", epoch: 3))

        let table: PartitionTable = try await group.table()
        var settings: PartitionSettings = try table.settings
        settings.approval = .everything
        settings.pins = [PartitionSettings.Pin(0...1, to: "worker-7")]
        settings.isPaused = false
        try await group.configure(settings, replacingThoseOf: table)
        let plan: PartitionPlan = try await group.plan()
        try await group.decide(PartitionDecision.Verdict.reject, on: plan.id, note: "no")
        let explanation = try await group.explanation(of: 0)
        let (groups, before) = (try await client.partitionGroups(), try await group.table(at: table.revision))
        #expect(groups == ["orders"] && explanation != "" && before.count == 4 && plan.moves.isEmpty)
        try await group.remove()
    }

    private static func check(_ table: PartitionTable, _ owner: PartitionOwner) throws {
        let place: PartitionPlace = table[3]
        #expect(place.owner == "worker-7" && place.epoch > 0 && place.next == nil && !place.isRecalled)
        #expect(table.members == [owner] && table.members[0].weight == 2 && table.decision == nil)
        #expect(table.owner(of: "customer/42")?.metadata == "host-a" && table.partition(of: "customer/42") < 4)
        #expect(try table.settings.partitions == 4 && table.revision.number > 0)
    }
}
