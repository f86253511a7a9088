internal import Coordination
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands for unique names and topics.
extension CommandWorkload {
    static let namespace = "commands"

    func onNames(_ worker: Worker) -> CommandLineCall {
        var change = draw.claimChange(in: Self.namespace, worker)
        let (value, name) = (Array(change.value.lowercased().utf8), [Self.namespace, change.value])
        // A restore may have lost the namespace.
        func call(
            _ words: [String], changesData: Bool = false, _ endings: @escaping (Window) -> [CommandLineCall.Ending]
        ) -> CommandLineCall {
            CommandLineCall(["unique"] + words, changesData: changesData) {
                $0.lacks(ClaimName.namespaceKey(Array(Self.namespace.utf8))) ? nil : endings($0)
            }
        }
        func claims(_ window: Window) -> [Coordination.Claim?] {
            window.claims(in: Self.namespace).map { $0.first { $0.name.value == value } }
        }
        switch worker.draw(below: 8) {
        case 0:
            return call(["get"] + name) { window in
                claims(window).map { claim in
                    guard let claim else { return .failed }
                    return .done(
                        "\(claim.record.owner.string)\n", json: claim.json.below("claim"), table: claim.json.below("0"))
                }
            }
        case 1: return call(["check"] + name) { claims($0).map { CommandLineCall.Ending(code: $0 == nil ? 0 : 1) } }
        default: break
        }
        if change.action == .rename { (change.lease, change.milliseconds) = (0, 0) }
        var words: [String]
        switch change.action {
        case .claim, .confirm:
            words = ["claim"] + name + [change.owner] + (change.action == .confirm ? ["--confirm"] : [])
            if change.lease != 0 { words += ["--lease", String(change.lease, radix: 16)] }
            if change.milliseconds != 0 { words += ["--for", "\(change.milliseconds)ms"] }
            if !change.metadata.isEmpty { words += ["--metadata", change.metadata.string] }
        case .transfer: words = ["transfer"] + name + [change.owner, change.newOwner]
        case .rename: words = ["rename"] + name + [change.newValue, change.owner]
        default: words = ["release"] + name + [change.owner]
        }
        return call(words, changesData: true) { [change] window in
            window.claims(after: change).map { claims in
                guard let claims else { return .failed }
                guard words[0] == "claim", let claim = claims.first else { return .done() }
                return .done(
                    "claim/\(claim.name)=\(claim.record.token.number)\n", json: claim.json, table: claim.json.below("0")
                )
            }
        }
    }

    /// Runs a command on a topic, which it mostly creates first.
    func useTopic(_ worker: Worker) async throws {
        let key = Coordination.Topic(Array("commands-\(worker.name)".utf8))?.recordKey ?? []
        if worker.beginWindow().lacks(key), !worker.happens(oneIn: 4) {
            try await run(worker.redraw(for: "topic configure", onTopics), worker)
        }
        try await run(worker.redraw(onTopics), worker)
    }

    /// Each client has a topic of its own, so that it knows where a subscription ends. A write of an earlier command may still arrive.
    private func onTopics(_ worker: Worker) -> CommandLineCall {
        let name = "commands-\(worker.name)"
        guard let topic = Coordination.Topic(Array(name.utf8)) else { return put(worker) }
        func write(_ words: [String], _ isMeant: @escaping (TopicCommand) -> Bool) -> CommandLineCall {
            Self.write(to: name, words, isMeant)
        }
        let keys = worker.beginWindow().history?.keys
        let offsets = keys.map { $0.kept(topic.messages, at: $0.last).map { TopicMessage($0, of: topic).offset } } ?? []
        switch worker.draw(below: 8) {
        case 0:
            let (count, age) = (worker.pick([0, 2, 20]), worker.pick([nil, 0, 2_500]))
            return write(["configure", "--messages", "\(count)"] + (age.map { ["--age", "\($0)ms"] } ?? [])) {
                $0 == .update(topic, TopicUpdate(messages: UInt64(count), milliseconds: age.map { UInt64($0) }))
            }
        case 1: return write(["delete"]) { $0 == .delete(topic) }
        case 2: return publish(worker)
        case 3:
            let (offset, key) = (
                worker.pick(offsets.isEmpty ? [1] : offsets), topic.key(ofConsumer: Array("reader".utf8))
            )
            return CommandLineCall(["topic", "reset", name, "reader", "--to", "\(offset)"], changesData: true) {
                window in
                guard !window.lacks(key), !window.lacksMessage(topic.key(of: offset)) else { return nil }
                return window.revisions.contains { window.history?.keys[key, at: $0]?.consumerOffset == offset }
                    ? [.done()] : []
            }
        default:
            let start = worker.pick([
                ["--from", "oldest"], ["--consumer", "reader"], ["--consumer", "reader", "--at-most-once"],
                ["--from", "\(max(1, worker.pick(offsets + [2]) - Int64(worker.draw(below: 2))))"],
            ])
            return subscribe(to: topic, from: start, limit: worker.pick([nil, nil, 1, 3]))
        }
    }

    func publish(_ worker: Worker) -> CommandLineCall {
        let (name, mark) = ("commands-\(worker.name)", draw.mark())
        guard let topic = Coordination.Topic(Array(name.utf8)) else { return put(worker) }
        guard worker.happens(oneIn: 2) else {
            var call = Self.write(to: name, ["publish", mark]) { $0 == .publish(topic, [Array(mark.utf8)]) }
            if worker.happens(oneIn: 3) { call.input = call.arguments.removeLast() }
            return call
        }
        let lines = [mark] + (0..<worker.pick([0, 2, 17])).map { _ in worker.pick(["", "x", " y "]) } + [draw.mark()]
        var call = Self.write(to: name, ["publish", "--lines"]) { $0 == .publish(topic, lines.map { Array($0.utf8) }) }
        call.input = lines.joined(separator: "\n") + worker.pick(["", "\n"])
        return call
    }

    private static func write(to topic: String, _ words: [String], _ isMeant: @escaping (TopicCommand) -> Bool)
        -> CommandLineCall
    {
        CommandLineCall(["topic", words[0], topic] + words.dropFirst(), changesData: true) { window in
            window.outputs { if case .topic(let command) = $0 { isMeant(command) } else { false } }.map { output in
                guard case .topic(.published(let first)) = output else { return output == nil ? .failed : .done() }
                return .done("\(first)\n", json: ["offset": "\(first)"], table: ["0.offset": "\(first)"])
            }
        }
    }

    private func subscribe(to topic: Coordination.Topic, from start: [String], limit: Int?) -> CommandLineCall {
        let consumer = topic.key(ofConsumer: Array("reader".utf8))
        var call = CommandLineCall(
            ["topic", "subscribe", topic.text, "--no-follow"] + start + (limit.map { ["--limit", "\($0)"] } ?? [])
        ) { window in
            guard let keys = window.history?.keys, case let first = window.revisions.lowerBound else { return nil }
            guard !window.lacks(topic.recordKey) else { return nil }
            let (stored, position) = (keys.kept(topic.messages, at: first), keys[consumer, at: first]?.consumerOffset)
            let lateCommits = window.outputs {
                if case .topic(.commit(let commit)) = $0 {
                    commit.topic == topic && (commit.change == .reset || commit.offset <= position ?? 0)
                } else {
                    false
                }
            }
            guard stored == keys.kept(topic.messages, at: keys.last), lateCommits.isEmpty, let newest = stored.last,
                newest.modified.number > keys.first
            else { return nil }
            let messages = stored.map { TopicMessage($0, of: topic) }
            let from = Int64(start[1]) ?? (start[0] == "--consumer" ? position : nil) ?? messages[0].offset
            // Offsets jump after a restore or takeover.
            guard from >= messages[0].offset else { return keys.first > 1 ? nil : [.failed] }
            guard from <= TopicMessage(newest, of: topic).offset + 1 else { return [.failed] }
            let printed = messages.filter { $0.offset >= from }.prefix(limit ?? .max)
            let committed = keys[consumer, at: keys.last]?.consumerOffset
            if start[0] == "--consumer", let last = printed.last, committed != last.offset + 1 { return [] }
            let json = printed.map { ["offset": "\($0.offset)", "value": Array($0.payload).base64] }
            return [.done(printed.map { Array($0.payload).string + "\n" }.joined(), json: .list(json))]
        }
        call.isStream = true
        return call
    }
}

extension Coordination.Claim {
    /// The fields that both JSON and tables show.
    var json: [String: String] {
        ["value": record.original.string, "owner": record.owner.string, "token": "\(record.token.number)"]
    }
}
