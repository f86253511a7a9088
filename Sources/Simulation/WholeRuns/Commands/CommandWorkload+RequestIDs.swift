internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Every command that takes `--request-id`.
extension CommandWorkload {
    /// A retried write prints the first result, even if the data has changed since. `outcome` reports whether it was
    /// applied.
    func repeatWrite(_ worker: Worker) async throws {
        let (id, window) = ("command-" + draw.mark().filter(\.isNumber), worker.beginWindow())
        let paths = ["put", "del", "cas", "txn", "topic publish", "unique claim"]
        var write = worker.redraw(for: paths.first(where: worker.wants) ?? worker.pick(paths), drawWrite)
        // A later attempt may apply what the first has not.
        (write.arguments, write.changesData, write.formats) = (
            write.arguments + ["--request-id", id], false, [.simple]
        )
        let first = try await run(write, worker)
        if first?.code == 2 { return }
        if first?.code != 1, worker.happens(oneIn: 2) {
            try await worker.client.put(write.arguments.first { $0.hasPrefix(draw.prefix) } ?? draw.key(worker), "1")
            write.endings = { window, result in
                guard result.code == 0 else { return first == nil ? nil : [] }
                let entries = window.entries(withID: id)
                return !entries.isEmpty && entries.count { !$0.changes.isEmpty } <= 1 ? [.done(first?.output)] : []
            }
            try await run(write, worker, since: window)
        }
        if first?.code == 0, worker.happens(oneIn: 4) {
            let other = CommandLineCall(["put", "commands-other", id, "--request-id", id]) { _ in [.failed] }
            try await run(other, worker, since: window)
        }
        try await run(CommandLineCall(["outcome", id]) { Self.outcomes(of: id, $0, first) }, worker, since: window)
    }

    private func drawWrite(_ worker: Worker) -> CommandLineCall {
        let call =
            switch worker.draw(below: 6) {
            case 0: put(worker)
            case 1: delete(worker)
            case 2: compareAndSet(worker)
            case 3: transaction(worker)
            case 4: publish(worker)
            default: onNames(worker)
            }
        return call.arguments.contains("--confirm") ? drawWrite(worker) : call
    }

    private static func outcomes(of id: String, _ window: Window, _ first: CommandOutput?) -> [CommandLineCall.Ending]?
    {
        let entries = window.entries(withID: id)
        guard let applied = entries.first(where: { !$0.changes.isEmpty }) else {
            if first?.code == 0 { return entries.isEmpty ? [] : nil }
            // A write that succeeds may change nothing.
            return first == nil && !entries.isEmpty ? nil : [CommandLineCall.Ending(code: 1)]
        }
        let revision = "\(applied.revision.number)"
        var reason = ""
        if case .success(.transaction(let result)) = applied.result, !result.succeeded {
            reason = ": a comparison failed, and the second branch was executed"
        }
        return [
            .done(
                "applied at revision \(revision)\(reason)\n", json: ["outcome": "applied", "revision": revision],
                table: ["0.revision": revision])
        ]
    }
}

extension Window {
    /// The outcomes of the entries that have this request ID of an application.
    fileprivate func entries(withID id: String) -> [Outcome] {
        (history?.moments[moments] ?? []).compactMap {
            $0.conditions.operation?.description.prefix { $0 != ";" } == "u/\(id)" ? $0.outcome : nil
        }
    }
}
