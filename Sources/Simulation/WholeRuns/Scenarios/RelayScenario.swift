internal import Holdfast
internal import WholeSimulation
internal import Workloads

/// Runs `relay` on a new topic through a sequence of events, and resets it where the manual says so. Each message must
/// arrive once, unless a reset skips it.
struct RelayScenario {
    private enum Event {
        case atSource(SiteEvent)
        case atDestination(SiteEvent)
        case deletedMessages, deletedSource, deletedTarget, deletedPosition, turn
    }

    private var sites: TwoSites
    private var topic: String
    private var target: String
    private var name: String
    /// The name of the relay in the other direction.
    private var oppositeName: String
    private let retention: Topic.Retention
    /// What the topic in the destination must have.
    private let expected = Guarded<[Value]>([])

    private var commands: CommandRunner { sites.commands }
    private var source: SpareSite { sites.source }
    private var destination: SpareSite { sites.destination }

    init(_ sites: TwoSites, _ round: Int) {
        (self.sites, topic) = (sites, "topic-\(round)")
        target = sites.commands.pick([topic, "copies-\(round)"])
        name = sites.commands.pick([target, target, "relay-\(round)"])
        oppositeName = topic
        retention = Topic.Retention(messages: sites.commands.pick([nil, 500]))
    }

    private func line() throws -> [String] {
        try [topic] + sites.flags(from: commands.pick(["from", "endpoints"]))
            + (target == topic ? [] : ["--into=\(target)"]) + (name == target ? [] : ["--name=\(name)"])
    }

    func play() async throws {
        try await source.connected { try await $0.topic(topic).configure(keeping: retention) }
        try await chooseStart()
        var scenario = self
        for _ in 0..<commands.pick([1, 2, 6]) { scenario = try await scenario.meetEvent() }
        try await scenario.finish()
    }

    /// Causes a random event, and returns the relay to continue with.
    private func meetEvent() async throws -> RelayScenario {
        let event = commands.pick(
            SiteEvent.allCases.flatMap { [Event.atSource($0), .atDestination($0)] } + [
                .deletedMessages, .deletedSource, .deletedTarget, .deletedPosition, .turn, .turn,
            ])
        var (happen, isRunning, stops): (() async throws -> Void, Bool, Bool) = ({}, false, false)
        var offsets: [Int64] = []
        let result = try await commands.running("relay", line()) { command in
            try await catchUp()
            if commands.happens(oneIn: 3) { try await tryRejectedRelays() }
            switch event {
            case .atSource(let change):
                happen = try await commands.prepare(change, at: source)
                (isRunning, stops) = (change != .move && commands.happens(oneIn: 2), change.losesWrites)
            case .atDestination(let change):
                happen = try await commands.prepare(change, at: destination)
                isRunning = change != .move && change != .rebuild && commands.happens(oneIn: 2)
            case .deletedMessages, .deletedSource, .deletedTarget, .deletedPosition, .turn: break
            }
            offsets = try await catchUp()
            guard isRunning else { return }
            try await happen()
            if stops {
                try await commands.waitForEnd(of: command, "its source has lost messages")
            } else {
                try await catchUp()
            }
        }
        commands.require(
            result.code == (isRunning && stops ? 1 : CommandRunner.interrupted), "wrong end of a relay", result)
        if !isRunning {
            let next = offsets.last.map { $0 + 1 }
            let id = try await destination.connected {
                try await $0.topic(topic).relay(to: $0, named: name).destinationID()
            }
            let consumer = "relay/\(name)@\(id)"
            let reported = try await source.connected { try await $0.topic(topic).status().consumers[consumer] }
            commands.require(reported == next, "the source must show the relay at offset \(next ?? 0)", result)
            try await happen()
        }
        return try await recover(from: event)
    }

    private func finish() async throws {
        let last = try await commands.running("relay", line()) { _ in try await catchUp() }
        commands.require(last.code == CommandRunner.interrupted, "a relay must run until Ctrl-C", last)
        let limits = try await destination.connected { try await $0.topic(target).status().retention }
        commands.require(limits.messages == retention.messages, "a new topic must get the limits of its source")
    }

    /// A new relay may be reset before its first run.
    private func chooseStart() async throws {
        let offsets = try await publish(3)
        let (start, skipped): (Topic.Start?, Int) = commands.pick([
            (nil, 0), (nil, 0), (.oldest, 0), (.next, 3), (.offset(offsets[1]), 1),
        ])
        if commands.happens(oneIn: 4) { try await commands.expect(1, "relay", line() + ["--reset=\(offsets[2] + 2)"]) }
        if let start { try await reset(to: start, gives: offsets[0] + Int64(skipped)) }
        expected.change { $0.removeFirst(skipped) }
        if skipped > 0 { try await commands.expect(1, "relay", line() + ["--wait-for=\(offsets[0])"]) }
    }

    /// Recovers as the manual says, and returns the relay to continue with.
    private func recover(from event: Event) async throws -> RelayScenario {
        switch event {
        case .atSource(.restart), .atSource(.move): break
        case .atSource(let change):
            if change == .rebuild {
                try await source.connected { try await $0.topic(topic).configure(keeping: retention) }
            }
            // With many messages, the source reaches the offsets that the relay has passed.
            let offsets = try await publish(commands.pick([1, 12]))
            try await expectStop()
            if change != .restore { try await commands.expect(1, "relay", line() + ["--reset=continue"]) }
            let start: Topic.Start? = change == .restore ? nil : change == .rebuild ? .oldest : .offset(offsets[0])
            try await reset(to: start, gives: change == .restore ? nil : offsets[0])
        case .atDestination(.rebuild):
            let all = try await source.connected { try await $0.topic(topic).values() }
            expected.change { $0 = all }
        case .atDestination: break
        case .deletedMessages:
            let offsets = try await publish(4)
            try await source.connected { client in
                try await client.topic(topic).configure(keeping: .init(messages: 2))
                try await commands.waitUntilNil {
                    try await client.topic(topic).status().firstOffset == offsets[2] ? nil : "old messages remain"
                }
                try await client.topic(topic).configure(keeping: .init(messages: retention.messages ?? 0))
            }
            expected.change { $0.removeSubrange($0.count - 4..<$0.count - 2) }
            try await expectStop()
            try await reset(to: nil, gives: offsets[2])
            try await commands.expect(1, "relay", line() + ["--wait-for=\(offsets[1])"])
        case .deletedSource:
            _ = try await publish(1)
            expected.change { $0.removeLast() }
            try await source.connected { client in
                try await client.topic(topic).delete()
                try await client.topic(topic).configure(keeping: retention)
            }
            let offsets = try await publish(2)
            try await expectStop()
            try await reset(to: nil, gives: offsets[0])
        case .deletedTarget:
            let (copiesAll, createsAgain) = (commands.happens(oneIn: 2), commands.happens(oneIn: 2))
            try await destination.connected { client in
                try await client.topic(target).delete()
                if createsAgain { try await client.topic(target).configure(keeping: retention) }
            }
            try await commands.expect(1, "relay", line())
            try await reset(to: copiesAll ? .oldest : nil, gives: nil)
            let all = copiesAll ? try await source.connected { try await $0.topic(topic).values() } : []
            expected.change { $0 = all }
        case .deletedPosition:
            try await destination.connected { try await $0.delete(.key(Key(TopicRelay.keyPrefix + name))) }
            let offsets = try await publish(2)
            try await expectStop()
            try await reset(to: .offset(offsets[0]), gives: offsets[0])
        case .turn: return try await turn()
        }
        return self
    }

    /// Reverses the direction. The opposite relay must not copy the copied messages back.
    private func turn() async throws -> RelayScenario {
        var back = self
        (back.sites, back.topic, back.target) = (sites.reversed, target, topic)
        (back.name, back.oppositeName) = (oppositeName, name)
        let before = try await back.copies()
        expected.change { $0 = before }
        if commands.happens(oneIn: 2) { try await back.expectStop() }
        try await back.reset(to: .next, gives: nil)
        return back
    }

    private func tryRejectedRelays() async throws {
        let lines = try [
            [target, "--into=\(topic)"] + sites.reversed.flags(),
            [topic, "--name=loop"] + sites.looped.flags(),
            [topic, "--into=other", "--name=\(name)"] + sites.flags(),
            [topic, "--into=other", "--name=\(name)", "--reset=oldest"] + sites.flags(),
            [topic, "--into=\(target)", "--name=twin", "--reset=oldest"] + sites.flags(),
            ["missing"] + sites.flags(),
        ]
        try await commands.expect(1, "relay", commands.pick(lines))
    }

    private func expectStop() async throws {
        let before = try await copies()
        let result = try await commands.expect(1, "relay", line())
        commands.require(try await copies() == before, "a relay that has stopped must copy nothing", result)
    }

    /// Resets the relay, through the command or the library.
    ///
    /// - Parameter offset: the expected offset; nil if any is right.
    private func reset(to start: Topic.Start?, gives offset: Int64?) async throws {
        let word =
            switch start {
            case .oldest: "oldest"
            case .next: "next"
            case .offset(let offset): "\(offset)"
            default: "continue"
            }
        try await withRelay { relay in
            let given: Int64?
            if commands.happens(oneIn: 4) {
                given = try await relay.reset(to: start)
            } else {
                let format = commands.pick(CommandOutput.Format.common)
                let result = try await commands.expect(0, "relay", line() + ["--reset=\(word)"], in: format)
                given =
                    result.number(after: "next offset ")
                    ?? result.number(at: format == .json ? "offset" : "0.next offset")
            }
            let position = try await relay.position()
            commands.require(
                given == position && given == offset ?? given,
                "a reset to \(word) gives \(given ?? 0) and the position \(position ?? 0), not \(offset ?? 0)")
        }
    }

    /// Publishes messages. When the wait for the last one ends, the destination has all of them.
    @discardableResult
    private func catchUp() async throws -> [Int64] {
        var offsets = try await publish(2)
        let next = offsets[1] + 1
        let result = try await commands.running("relay", line() + ["--wait-for=\(next)"]) { wait in
            try await commands.sleep(for: .milliseconds(commands.pick([0, 400])))
            commands.require(!wait.hasEnded, "the wait for offset \(next) has ended before its message was published")
            offsets += try await publish(1)
            try await commands.waitForEnd(of: wait, "its message was published")
        }
        commands.require(result.code == 0, "the wait for offset \(next) must succeed", result)
        let found = try await copies()
        commands.require(found == expected.value, "a relay has copied \(found), and not \(expected.value)")
        return offsets
    }

    private func publish(_ count: Int) async throws -> [Int64] {
        try await source.connected { client in
            var offsets: [Int64] = []
            for _ in 0..<count {
                let value = Value("\(commands.run.choose(below: 1_000_000))")
                offsets.append(try await client.topic(topic).publish(value))
                expected.change { $0.append(value) }
            }
            return offsets
        }
    }

    private func copies() async throws -> [Value] {
        try await destination.connected { try await $0.topic(target).values() }
    }

    private func withRelay(_ body: (TopicRelay) async throws -> Void) async throws {
        try await source.connected { from in
            try await destination.connected { try await body(from.topic(topic).relay(to: $0, named: name)) }
        }
    }
}
