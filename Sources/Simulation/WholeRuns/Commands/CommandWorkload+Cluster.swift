internal import Coordination
internal import Holdfast
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands that ask each member, and those that use no cluster.
extension CommandWorkload {
    /// A command that queries each member. Its exit code must say whether all of them succeeded. Without a fault most
    /// do.
    func survey(_ worker: Worker) -> CommandLineCall {
        let (endpoints, calm) = (worker.client.configuration.endpoints, Calm(worker))
        let (isWhole, revision) = (worker.happens(oneIn: 2), worker.pick([nil, worker.drawRevision()]))
        func call(
            _ words: [String], mayFail: @escaping (Window) -> Bool = { _ in false },
            succeeded: @escaping (Window, CommandOutput) -> [String]?
        ) -> CommandLineCall {
            let formats: [CommandOutput.Format] = words[0] == "defrag" ? [.simple] : [.json]
            return CommandLineCall(words + (isWhole ? ["--cluster"] : []), formats: formats) { window, result in
                guard let found = succeeded(window, result), Set(found).count == found.count else { return [] }
                if calm.holds, found.count <= endpoints.count / 2, !mayFail(window) { return [] }
                // The model does not know the addresses of all members.
                guard !isWhole else { return (found.isEmpty ? [1] : [0, 1]).map { .init(code: $0) } }
                return found == endpoints.filter(found.contains) ? [.init(code: found == endpoints ? 0 : 1)] : []
            }
        }
        switch worker.draw(below: 5) {
        case 0:
            return call(["endpoint", "status"]) { window, result in
                let ids = result.column("Status.header.member_id", of: "")
                let revisions = result.column("Status.header.revision", of: "").compactMap { Int64($0) }
                let isKnown = revisions.allSatisfy { $0 <= window.revisions.upperBound }
                return isKnown && Set(ids).count == ids.count ? result.column("Endpoint", of: "") : nil
            }
        case 1:
            return call(["endpoint", "health"], mayFail: \.hasNoSpaceAtSomeMoment) { window, result in
                let rows = Array(zip(result.column("endpoint", of: ""), result.column("health", of: "")))
                let healthy = rows.filter { $0.1 == "true" }.map(\.0)
                return !healthy.isEmpty && window.hasNoSpaceThroughout ? nil : healthy
            }
        case 2:
            // A revision may be compacted, or may not exist yet.
            let flags = revision.map { ["--rev=\($0)"] } ?? []
            return call(["endpoint", "hashkv"] + flags, mayFail: { _ in revision != nil }) { _, result in
                var hashes: [[String?]: String] = [:]
                for path in result.paths(of: "").map({ $0 + "HashKV." }) {
                    let range = ["compact_revision", "hash_revision"].map { result.values?[path + $0] }
                    let hash = result.values?[path + "hash"] ?? ""
                    guard hashes.updateValue(hash, forKey: range) ?? hash == hash,
                        revision.map({ range[1] == "\($0)" }) ?? true
                    else { return nil }
                }
                return result.column("Endpoint", of: "")
            }
        case 3: return CommandLineCall(["defrag", "--data-dir=/data"]) { _ in [.init(code: 2, output: "")] }
        default:
            return call(["defrag"]) { _, result in
                result.output.split(separator: "\n").map { String($0.drop { $0 != "[" }.dropFirst().dropLast()) }
            }
        }
    }

    func diagnose(_ worker: Worker) -> CommandLineCall {
        worker.happens(oneIn: 2) ? check(worker) : worker.happens(oneIn: 2) ? checkAsMirror(worker) : top(worker)
    }

    /// `check --mirror` must fail for a cluster that serves clients, and never report it as a mirror without erased
    /// data.
    private func checkAsMirror(_ worker: Worker) -> CommandLineCall {
        let own = worker.client.configuration.endpoints.joined(separator: ",")
        return CommandLineCall(["check", "--mirror=\(own)"], formats: [.json]) { _, _ in [1, 2].map { .init(code: $0) }
        }
    }

    /// `check` must report a member that does not run, and must report none in a healthy cluster.
    ///
    /// With all endpoints it waits for a frozen member. With one endpoint it has only that member's view of the others.
    fileprivate func check(_ worker: Worker, at endpoint: String? = nil) -> CommandLineCall {
        let (calm, host, stopped) = (Calm(worker), worker.host, worker.host.stoppedMembers)
        var call = CommandLineCall(["check"], formats: [.json]) { window, result in
            let names = ["ok", "warning", "critical"]
            let worst = result.column("severity", of: "findings.").compactMap(names.firstIndex).max() ?? 0
            let hadAlarm = window.history?.moments.contains { if case .alarm = $0.command { true } else { false } }
            // The member of one endpoint may have been removed.
            let isHealthy =
                endpoint == nil && calm.holds && hadAlarm == false && window.history?.keys.first == 1
                && !window.hasNoSpaceAtSomeMoment
            guard !(worst == 2 && isHealthy), !(worst == 0 && window.hasNoSpaceThroughout) else { return [] }
            let isBlamed = result.column("text", of: "findings.").contains { text in
                ["does not respond", "does not catch up"].contains { text.contains($0) }
            }
            guard !(isBlamed && isHealthy), worst > 0 || stopped.isDisjoint(with: host.stoppedMembers) else {
                return []
            }
            return [CommandLineCall.Ending(code: Int32(worst)) { _ in ["severity": names[worst]] }]
        }
        call.endpoint = endpoint
        return call
    }

    /// At a terminal, `top` redraws the screen continuously, unless it has `--once`.
    private func top(_ worker: Worker) -> CommandLineCall {
        let (isOnce, members) = (worker.happens(oneIn: 2), worker.client.configuration.endpoints.count)
        var call = CommandLineCall(["top"] + (isOnce ? ["--once"] : []), formats: [.simple, .json]) { _, result in
            guard result.format == .simple else {
                let roles = result.column("role", of: "members.")
                return roles.count > members / 2 && roles.count { $0 == "leader" } <= 1 ? [.done()] : []
            }
            let screens = result.output.utf8.count { $0 == 0x1B }
            return (screens == 0) == isOnce && !result.output.isEmpty ? [.done()] : []
        }
        (call.isAtTerminal, call.linesMax) = (true, { $0 == .simple && !isOnce ? 20 : .max })
        return call
    }

    /// Help must name each flag of a command, and completion each command.
    func explain(_ worker: Worker) -> CommandLineCall {
        let use = worker.pick(CommandCoverage.table.filter { $0.contains(" --") }).split(separator: " ").map(
            String.init)
        let (arguments, word) = worker.pick([
            (["help"] + use.dropLast(), use[use.count - 1]), (["version"], "oldfast"),
            (["completion", worker.pick(["bash", "zsh", "fish"])], use[use.count - 2]),
        ])
        return CommandLineCall(arguments, formats: [.simple]) { $1.output.contains(word) ? [.done()] : [] }
    }
}

/// Runs only `check`, often enough to hit the moments just after a member has stopped.
struct CheckWorkload: ModelWorkload {
    private let commands: CommandWorkload

    init(_ host: WorkloadHost) { commands = CommandWorkload(host) }

    func work(_ worker: Worker) async throws {
        try await worker.makeCalls(every: .seconds(1)) {
            let endpoint = worker.happens(oneIn: 2) ? nil : worker.pick(worker.client.configuration.endpoints)
            try await commands.run(commands.check(worker, at: endpoint), worker)
        }
    }
}

extension Window {
    fileprivate var hasNoSpaceAtSomeMoment: Bool { moments.contains { history?.moments[$0].hasNoSpace == true } }

    fileprivate var hasNoSpaceThroughout: Bool { moments.allSatisfy { history?.moments[$0].hasNoSpace == true } }
}

/// Whether a client has had no fault from some time before its creation until now. Only the process of the client can ask this.
struct Calm: Sendable {
    private let host: WorkloadHost
    private let began: Duration
    private let pauses: Int

    init(_ worker: Worker) { (host, began, pauses) = (worker.host, worker.host.now, worker.host.pausesOfCaller) }

    var holds: Bool {
        host.pausesOfCaller == pauses && !host.hasTinyStore && host.calmSince.map { $0 + .seconds(3) < began } == true
            && ResponseChecker.current.run?.hasHadShortage == false
    }
}
