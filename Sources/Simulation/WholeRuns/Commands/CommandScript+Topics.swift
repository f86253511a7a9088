internal import Coordination
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands for topics that make many requests, and may end between them.
extension CommandScript {
    private func messages(of topic: Coordination.Topic) -> [String] {
        stored(topic.messages).map { Array(TopicMessage($0, of: topic).payload).string }
    }

    /// The lines need several requests. After an error the command must say how many of them the topic has.
    func publishManyLines() async throws {
        guard let topic = Coordination.Topic(Array(name.utf8)), !worker.host.hasTinyStore else { throw earlyEnd }
        let padding = worker.host.requestBytesMax.map { String(repeating: ".", count: $0 / 4) }
        let lines = (0..<(padding == nil ? 1_002 : 9)).map { "\($0)\(padding ?? "")" }
        try await worker.client.topic(name).configure()
        var call = CommandLineCall(["topic", "publish", name, "--lines"], changesData: true) { _ in
            messages(of: topic) == lines ? [.done(json: ["messages": "\(lines.count)"])] : []
        }
        call.input = lines.joined(separator: worker.pick(["\n", "\r\n"]))
        call.inputParts = worker.pick([1, 2, 3])
        call.agreesAfterOutage = { result in
            let said = result.errors.split(separator: "the first ").dropFirst().first?.prefix(while: \.isNumber)
            let (count, found) = (said.flatMap { Int($0) } ?? 0, messages(of: topic))
            return lines.starts(with: found)
                && (result.cause?.outcome == .unknown ? found.count >= count : found.count == count)
        }
        try await run(call)
        try await worker.client.topic(name).delete()
    }

    /// A consumer or a group that runs gets the messages from the new position again, and cannot be forgotten.
    func resetRunningConsumer() async throws {
        let (topic, isGroup, calm) = (worker.client.topic(name), worker.happens(oneIn: 2), Calm(worker))
        try await topic.configure()
        let first = try await topic.publish((0..<6).map { Value("\($0)") })
        let seen = Guarded<Set<Int64>>([])
        let process: @Sendable (Message) async throws -> Void = { message in
            seen.change { _ = $0.insert(message.offset - first) }
        }
        async let _ =
            isGroup
            ? topic.consume(inGroup: name, partitions: 2, timeToLive: .seconds(5), process)
            : topic.consume(as: name, timeToLive: .seconds(5), process)
        func wait(for what: String, _ isReached: () async throws -> Bool) async throws {
            for _ in 0..<20 {
                try await worker.client.clock.sleep(for: .milliseconds(700))
                if try await isReached() { return }
            }
            require(!calm.holds || window.hasRecovery, "a consumer does not \(what): it has got \(seen.value.sorted())")
            throw earlyEnd
        }
        try await wait(for: "commit") {
            try await topic.status().consumers.values.count { $0 > first + 4 } == (isGroup ? 2 : 1)
        }
        if calm.holds {
            try await run(
                CommandLineCall(["topic", "reset", name, name, "--forget"]) { _ in calm.holds ? [.failed] : nil })
            guard calm.holds else { throw earlyEnd }
        }
        seen.change { $0 = [] }
        try await run(CommandLineCall(["topic", "reset", name, name, "--to=\(first + 2)"]) { _ in [.done()] })
        // The consumer notices the reset at its next commit.
        try await wait(for: "start again") {
            try await topic.publish([Value("a"), Value("b")])
            return seen.value.isSuperset(of: 2..<6)
        }
        require(seen.value.isDisjoint(with: 0..<2), "a reset to offset \(first + 2) repeats earlier messages")
    }

    /// A signal or the end of its reader stops the command. It commits what it has printed, and nothing else.
    func stopSubscriber() async throws {
        guard let topic = Coordination.Topic(Array(name.utf8)) else { throw earlyEnd }
        let (lines, isSignalled, calm) = (["a", "b", "c", "d"], worker.happens(oneIn: 2), Calm(worker))
        try await worker.client.topic(name).configure()
        let first = try await worker.client.topic(name).publish(lines.map { Value($0) })
        var call = CommandLineCall(["topic", "subscribe", name, "--consumer=reader"], formats: [.simple]) { _, result in
            let printed = result.output.split(separator: "\n").map(String.init)
            // The write of the last line has failed if the output was closed.
            let end = first + Int64(printed.count - (isSignalled ? 0 : 1))
            let position =
                stored(MVCC.KeyRange(key: topic.key(ofConsumer: Array("reader".utf8)))).first?.consumerOffset ?? first
            let isCommitted = position == end || (position < end && isSignalled && !calm.holds)
            return lines.starts(with: printed) && isCommitted ? [.init(code: isSignalled ? 143 : 0)] : []
        }
        let programs = ScriptedPrograms(worker) { _ in nil }
        (call.programs, call.linesMax) = (programs, { _ in isSignalled ? .max : 3 })
        async let _ = {
            while isSignalled {
                try await worker.pause(upTo: worker.pick([.milliseconds(30), .milliseconds(500)]))
                programs.stop()
            }
        }()
        try await run(call)
        try await worker.client.topic(name).delete()
    }
}
