internal import Coordination
internal import EtcdAPI
internal import EtcdFiles
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Server
internal import Simulation
internal import Workloads

/// Commands that go on, or that belong together.
extension CommandWorkload {
    func runOthers(_ worker: Worker) async throws {
        switch worker.draw(below: 23) {
        case 0..<3: try await watch(worker)
        case 3..<5: try await elect(worker)
        case 5..<9: try await writeUnderLock(worker)
        case 9: try await useQueue(worker)
        case 10..<13: try await readWhilePublishing(worker)
        case 13..<18: try await run(list(worker), worker)
        case 18..<22: if isRoot(worker) { try await run(administer(worker), worker) }
        default: try await saveSnapshot(worker)
        }
    }

    func runScript(_ worker: Worker) async throws {
        let script = CommandScript(self, worker)
        switch worker.draw(below: isRoot(worker) ? 14 : 10) {
        case 0: try await script.configureTopic()
        case 1: try await script.configureGroup()
        case 2: try await script.configureNamespace()
        case 3: try await script.repairQueue()
        case 4: try await script.decidePlan()
        case 5: try await script.removeFeed()
        case 6: try await script.listServices()
        case 7: try await script.copyNamespace()
        case 8: try await script.allocateNumbers()
        case 9: try await script.claimAddress()
        case 10: try await script.setQuota()
        case 11: if !host.hasTinyStore { try await script.audit() }
        case 12: try await script.disarm()
        default: try await script.manageUser()
        }
    }

    private func isRoot(_ worker: Worker) -> Bool { worker.client.configuration.user == worker.root.configuration.user }

    /// Starts at a change that has happened, and reads as far as the model knows.
    private func watch(_ worker: Worker) async throws {
        guard let keys = worker.beginWindow().history?.keys else { return }
        let (from, withPrevious) = (max(keys.first + 1, worker.drawRevision()), worker.happens(oneIn: 2))
        let changes = stride(from: from, through: keys.last, by: 1).flatMap(keys.changes).filter {
            $0.current.key.starts(with: draw.prefix.utf8)
        }
        let lines = changes.flatMap { change in
            [change.kind == .put ? "PUT" : "DELETE"]
                + [withPrevious ? change.previous : nil, change.current].flatMap {
                    $0.map { [$0.key.string, $0.value.string] } ?? []
                }
        }
        guard !lines.isEmpty else { return }
        let arguments = ["watch", draw.prefix, "--prefix", "--rev", "\(from)"] + (withPrevious ? ["--prev-kv"] : [])
        var call = CommandLineCall(arguments, formats: [.simple, .json]) { window, result in
            guard let history = window.history, from > history.moments[history.now].compacted.users else { return nil }
            let expected = lines.map { $0 + "\n" }.joined()
            var json = [String: String].list(
                changes.map { change in
                    let previous = (withPrevious ? change.previous?.message : nil) ?? EtcdAPI.KeyValue()
                    return change.current.message.json.below("kv").adding(previous.json.below("prev_kv"))
                        .adding(["type": change.kind == .put ? "PUT" : "DELETE"])
                })
            json["#"] = nil
            return [.done(result.output.utf8.starts(with: expected.utf8) ? result.output : expected, json: json)]
        }
        (call.isStream, call.linesMax) = (true, { $0 == .json ? changes.count : lines.count })
        // After a recovery the changes may never come.
        try await worker.runShift(upTo: .seconds(60)) { [call] in try await self.run(call, worker) }
    }

    /// `--no-follow` must end, also if a publish deletes the messages that it has counted.
    private func readWhilePublishing(_ worker: Worker) async throws {
        let topic = worker.client.topic("commands-short-\(worker.name)")
        let batch = [Value](repeating: "", count: 17)
        try await topic.configure(keeping: .init(messages: 2))
        _ = try await topic.publish(batch)
        async let publishing: Void = {
            try await worker.pause(upTo: .milliseconds(4))
            _ = try await topic.publish(batch)
        }()
        try await run(
            CommandLineCall(["topic", "subscribe", topic.name, "--from", "oldest", "--no-follow"]) { _ in nil }, worker)
        try await publishing
    }

    /// This queue has no worker, so every item stays waiting.
    private func useQueue(_ worker: Worker) async throws {
        let (name, value) = ("commands-queue", draw.mark())
        func items(_ window: Window) -> [[MVCC.KeyValue]] {
            window.revisions.map { window.history?.keys.list(.prefix(Array("\(name)/".utf8)), at: $0) ?? [] }
        }
        let put = CommandLineCall(["queue", "put", name, value], changesData: true) { window in
            items(window).last?.count { $0.value.string == value } == 1 ? [.done("OK\n")] : []
        }
        try await run(put, worker)
        try await run(
            CommandLineCall(["queue", "status", name]) {
                items($0).map { .done("\($0.count) waiting, 0 taken, 0 failed\n", json: ["waiting": "\($0.count)"]) }
            }, worker)
    }

    /// D1 and D2: the file has a whole state, and one that is current unless the command warns.
    private func saveSnapshot(_ worker: Worker) async throws {
        guard isRoot(worker) else {
            return
        }
        let call = CommandLineCall(["snapshot", "save", "/backup"], formats: [.simple]) { [host] window, result in
            guard !result.output.isEmpty else { return [.failed] }
            guard let state = try? StoredBackup("/backup").contents.state else { return [] }
            if let difference = window.history?.difference(ofBackup: state) {
                host.violate(.oneState, "the file of `snapshot save` \(difference)")
            }
            return state.revision.number >= window.revisions.lowerBound || result.errors.contains("warning")
                ? [.done()] : []
        }
        try await run(call, worker)
    }
}
