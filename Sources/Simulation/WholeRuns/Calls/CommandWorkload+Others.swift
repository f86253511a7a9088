internal import Coordination
internal import EtcdAPI
internal import EtcdFiles
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Server
internal import Simulation
internal import Workloads

/// Commands that go on, that belong together, or that depend on a lock.
extension CommandWorkload {
    func runOthers(_ worker: Worker) async throws {
        switch worker.draw(below: 24) {
        case 0..<3: try await watch(worker)
        case 3..<6: try await repeatWrite(worker)
        case 6..<9: try await writeUnderLock(worker)
        case 9..<11: try await useQueue(worker)
        case 11..<14: try await readWhilePublishing(worker)
        case 14..<19: try await run(list(worker), worker)
        case 19..<23: if isRoot(worker) { try await run(administer(worker), worker) }
        default: try await saveSnapshot(worker)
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
        var call = CommandLineCall(
            ["watch", draw.prefix, "--prefix", "--rev", "\(from)"] + (withPrevious ? ["--prev-kv"] : [])
        ) { _ in nil }
        call.linesMax = lines.count
        call.endings = { window, output, _ in
            guard let history = window.history, from > history.moments[history.now].compacted.users else { return nil }
            let expected = lines.map { $0 + "\n" }.joined()
            return [.done(output.utf8.starts(with: expected.utf8) ? output : expected)]
        }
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

    /// A write with a request ID has one effect, and `outcome` says so.
    private func repeatWrite(_ worker: Worker) async throws {
        let (value, window) = (draw.mark(), worker.beginWindow())
        let (key, id) = ("commands-repeated", "command-" + value.filter(\.isNumber))
        func revisions(_ window: Window) -> [Int64] {
            window.revisions.filter { window.history?.keys.changes(at: $0).first?.current.value.string == value }
        }
        let write = CommandLineCall(["put", key, value, "--request-id", id]) {
            revisions($0).count == 1 ? [.done("OK\n")] : []
        }
        for _ in 0..<worker.draw(below: 3) { try await run(write, worker, since: window) }
        let question = CommandLineCall(["outcome", id]) { window in
            let wereCleared = window.history?.moments.contains {
                if case .policy(.reclaim(.clear(.requestIDs, _))) = $0.command { true } else { false }
            }
            return wereCleared == true
                ? nil
                : [
                    revisions(window).first.map { .done("applied at revision \($0)\n") }
                        ?? CommandLineCall.Ending(code: 1)
                ]
        }
        try await run(question, worker, since: window)
    }

    /// While this client holds a lock, `lock` cannot get it, and a write with its token succeeds. Afterwards that is rejected.
    private func writeUnderLock(_ worker: Worker) async throws {
        let name = "commands-\(worker.name)"
        guard let queue = FencedLockQueue(Array(name.utf8)) else { return }
        func write(under token: FencingToken) async throws {
            var call = put(worker)
            call.endings = { [valid = call.endings] window, output, errors in
                let held = window.revisions.map { window.history?.keys[queue.key(of: token.number), at: $0] != nil }
                guard let endings = valid(window, output, errors) else { return nil }
                return (held.contains(true) ? endings : []) + (held.contains(false) ? [.failed] : [])
            }
            try await run(call, worker, variables: ["HOLDFAST_FENCE": "\(token)"])
        }
        let (held, released) = (AsyncStream.makeStream(of: FencingToken.self), AsyncStream.makeStream(of: Void.self))
        // In another task, because this one's commands would carry the token by themselves.
        async let holding: Void = {
            defer { held.continuation.finish() }
            try await worker.client.withLock(name, timeToLive: .seconds(5)) { lock in
                held.continuation.yield(lock.token)
                for await _ in released.stream {}
            }
        }()
        guard let token = await held.stream.first(where: { _ in true }) else { return try await holding }
        var second = CommandLineCall(["lock", name, "--wait", worker.pick(["0s", "300ms"])]) { window in
            window.lacks(queue.key(of: token.number)) ? nil : [CommandLineCall.Ending(code: 75, output: "")]
        }
        second.linesMax = 1
        try await run(second, worker)
        try await write(under: token)
        released.continuation.finish()
        try await holding
        try await write(under: token)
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
                items($0).map { .done("\($0.count) waiting, 0 taken, 0 failed\n") }
            }, worker)
    }

    /// D1 and D2: the file has a whole state, and one that is current unless the command warns.
    private func saveSnapshot(_ worker: Worker) async throws {
        guard isRoot(worker) else {
            return
        }
        var call = CommandLineCall(["snapshot", "save", "/backup"]) { _ in nil }
        call.endings = { [host] window, output, errors in
            guard !output.isEmpty else { return [.failed] }
            guard let state = try? StoredBackup("/backup").contents.state else { return [] }
            if let difference = window.history?.difference(ofBackup: state) {
                host.violate(.oneState, "the file of `snapshot save` \(difference)")
            }
            return state.revision.number >= window.revisions.lowerBound || errors.contains("warning") ? [.done()] : []
        }
        try await run(call, worker)
    }
}
