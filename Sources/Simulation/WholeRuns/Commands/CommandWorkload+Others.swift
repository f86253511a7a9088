internal import Age
internal import Coordination
internal import EtcdAPI
internal import EtcdFiles
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Server
internal import Simulation
internal import Workloads

/// Long-running commands, and sequences of related commands.
extension CommandWorkload {
    /// Starts at a change that has happened, and reads as far as the model knows.
    func watch(_ worker: Worker) async throws {
        let selection = worker.pickFlags(["--prefix"], ["--prefix"], ["--from-key"], [draw.prefix + "b"])
        let withPrevious = !worker.pickFlags([], ["--prev-kv"]).isEmpty
        let start = Array(draw.prefix.utf8)
        let range: MVCC.KeyRange =
            selection == ["--prefix"]
            ? .prefix(start) : selection == ["--from-key"] ? .from(start) : .init(key: start, end: start + "b".utf8)
        guard let keys = worker.beginWindow().history?.keys else { return }
        let from = max(keys.first + 1, worker.drawRevision())
        let changes = stride(from: from, through: keys.last, by: 1).flatMap(keys.changes).filter {
            KeyVersions.has(range, $0.current.key)
        }.prefix(selection == ["--from-key"] ? 20 : .max)
        let lines = changes.flatMap { change in
            [change.kind == .put ? "PUT" : "DELETE"]
                + [withPrevious ? change.previous : nil, change.current].flatMap {
                    $0.map { [$0.key.string, $0.value.string] } ?? []
                }
        }
        guard !lines.isEmpty else { throw HoldfastError(.unavailable, .unknown, "there are no changes to watch") }
        let flags = (withPrevious ? ["--prev-kv"] : []) + worker.pickFlags([], [], ["--progress-notify"])
        // The values of other workloads may have line breaks.
        var call = CommandLineCall(
            ["watch", draw.prefix, "--rev", "\(from)"] + selection + flags,
            formats: selection == ["--from-key"] ? [.json] : [.simple, .json]
        ) { window, result in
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
    func readWhilePublishing(_ worker: Worker) async throws {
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
    func useQueue(_ worker: Worker) async throws {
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

    /// After an upgrade run, a backup needs the command of the next release.
    func canSaveSnapshot(_ worker: Worker) -> Bool {
        worker.beginWindow().history?.moments.last?.featureLevel ?? 0 <= Command.featureLevel
    }

    /// D1 and D2: the file has a whole state, and one that is current unless it is a rescue.
    func saveSnapshot(_ worker: Worker) async throws {
        let identity = try AgeIdentity(secret: [UInt8](repeating: 9, count: 32))
        let encryption = worker.pickFlags([], ["--recipient=none"], ["--recipient", "\(identity.recipient)"])
        let (isPlain, identities) = (encryption.count == 1, [identity, try RunOptions.keyOfMembers()])
        let isRescue = !worker.pickFlags([], [], [], ["--rescue"]).isEmpty
        // A rescue replaces no file, and no backup replaces an encrypted one.
        let path = isRescue || !isPlain ? "/backup-\(worker.draw(below: 1 << 30))" : "/backup"
        let flags =
            encryption + (isRescue ? ["--rescue"] : [])
            + worker.pickFlags([], ["--timeout=20", "--dial-timeout=2s"], ["--ignore-alarm"])
        let call = CommandLineCall(["snapshot", "save", path] + flags, formats: [.simple]) {
            [host] window, result in
            guard !result.output.isEmpty else { return [.failed] }
            guard encryption.isEmpty || isPlain == ((try? StoredBackup(path)) != nil),
                let state = try? StoredBackup(path, identities: identities).contents.state
            else { return [] }
            if let difference = window.history?.difference(ofBackup: state) {
                host.violate(.oneState, "the file of `snapshot save` \(difference)")
            }
            return state.revision.number >= window.revisions.lowerBound
                || (isRescue && result.errors.contains("may lack"))
                ? [.done()] : []
        }
        try await run(call, worker)
    }
}
