internal import ChildPrograms
internal import Holdfast
internal import LinuxSystem
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

extension ProgramWorkload {
    /// Compares a program with the earlier ones that relied on the same thing.
    func begin(_ program: SimulatedProgram, of command: ProgramCommand) {
        if [.queue, .feed].contains(command.job) { runs.change { $0.append(program) } }
        guard !host.isCallerDead else { return }
        guard command.job != .service else {
            if registration(command)?.version ?? 0 > 1 {
                host.violate(.oneHolder, "one copy of a service has replaced the key of another")
            }
            return
        }
        if let end = command.delayEnd, host.now < end, !hasRecovered.value {
            host.violate(.delay, "a leader begins \(end - host.now) before the end of a lock delay")
        }
        let subject =
            "\(command.job) \(program.variables["HOLDFAST_PARTITION"] ?? program.variables["HOLDFAST_ITEM"] ?? "")"
        for (earlier, owner) in programs.value[subject] ?? [] where earlier.token < program.token {
            if earlier.isRunning {
                owner.record.change { $0.overlaps.append("\(subject) with token \(earlier.token)") }
            }
            if !hasRecovered.value { checkDelays(after: earlier, of: owner) }
        }
        programs.change { $0[subject] = ($0[subject] ?? []).suffix(8) + [(program, command)] }
        checkAttempts(of: subject)
        host.log("started a program for \(subject) with token \(program.token)")
    }

    private func checkDelays(after earlier: SimulatedProgram, of owner: ProgramCommand) {
        // Clocks differ in speed, and the time counts from before the program's start.
        if owner.has("min-hold"), owner.record.value.wasUndisturbed,
            host.now - earlier.began < ProgramCommand.minimumTime - .seconds(1)
        {
            host.violate(.delay, "the lock with token \(earlier.token) was taken for less than its minimum time")
        }
        if owner.has("lock-delay"), let crash = earlier.record.value.crashedAt,
            host.now - crash < ProgramCommand.lockDelay * 0.9
        {
            host.violate(
                .delay,
                "a program began \(host.now - crash) after the crash of `\(owner.job)` with token \(earlier.token)")
        }
    }

    /// Without faults an item that is done does not come again, and a stop uses no attempt.
    private func checkAttempts(of subject: String) {
        let runs = programs.value[subject] ?? []
        for (before, after) in zip(runs, runs.dropFirst()) where before.command.job == .queue && !hasRecovered.value {
            guard before.command.record.value.wasUndisturbed else { continue }
            let attempts = [before, after].map { Int($0.program.variables["HOLDFAST_ATTEMPT"] ?? "") ?? 0 }
            if before.command.mustCount(before.program) {
                host.violate(.itemsOnce, "the item of \(subject) comes again after exit code 0")
            }
            if attempts[1] == attempts[0] + 1, !before.program.hasLostDaemon, isCalm(since: before.command.began) {
                host.violate(.ownAttempts, "a stop has used attempt \(attempts[0]) of \(subject)")
            }
        }
    }

    /// Whether there has been no fault since this time. After a fault, a worker may have taken an item and failed
    /// before its program began.
    private func isCalm(since time: Duration) -> Bool { host.calmSince.map { $0 < time } == true }

    private func registration(_ command: ProgramCommand) -> MVCC.KeyValue? {
        command.worker.beginWindow().history.flatMap {
            $0.keys[Array(ProgramCommand.serviceKey.utf8), at: $0.keys.last]
        }
    }

    /// Checks that a service is deregistered before its program gets SIGTERM. The command waits at most a second for
    /// the cluster.
    func checkWithdrawal(of command: ProgramCommand) {
        guard command.job == .service, command.isUndisturbed, let stop = command.record.value.stoppedAt,
            host.now - stop < .milliseconds(900),
            command.record.value.programs.last?.record.value.code == nil,
            registration(command)?.value == Array(command.label.utf8)
        else { return }
        host.violate(.leftBehind, "a service is still listed when its program is told to stop")
    }

    /// Checks that an unhealthy program is stopped in time. Three failed health checks take less than 3 seconds.
    func checkHealth(of command: ProgramCommand) {
        guard command.has("health"), !command.wasPausedOrKilled, let since = command.record.value.unhealthySince,
            let program = command.record.value.programs.last, host.now - max(since, program.began) > .seconds(3.5),
            program.record.value.code == nil
        else { return }
        let keepsPlace =
            command.job == .service
            ? command.isUndisturbed && registration(command)?.value == Array(command.label.utf8)
            : !program.record.value.signals.contains(.terminate)
        if keepsPlace {
            host.violate(.goesOn, "the program of `\(command.job)` fails its health check, and keeps its place")
        }
    }

    /// Deletes the entry of a command that is stopping, as an operator may. Its program must then end at once.
    func removeEntry(of command: ProgramCommand) async throws {
        let client = command.worker.client
        try await client.clock.sleep(for: .milliseconds(200))
        guard [.elect, .queue].contains(command.job), let program = command.record.value.programs.last,
            program.isRunning, let entry = try await entry(of: command)
        else { return }
        command.record.change { $0.wasRemoved = true }
        let wasDeleted = try await client.transaction { scope in
            guard try await scope.range(.key(entry.key)).first?.modified == entry.modified else { return false }
            scope.delete(entry.key)
            return true
        }
        try await client.clock.sleep(for: .seconds(1.5))
        if wasDeleted, command.isUndisturbed, program.isRunning {
            host.violate(.oneHolder, "the program of `\(command.job)` runs on after a loss during its stop")
        }
    }

    /// Checks a command that has ended.
    func check(_ command: ProgramCommand, code: Int32) async throws {
        let record = command.record.value
        let summary =
            "`\(command.job) \(command.flags.joined(separator: " "))` exits with \(code): \(record.errors.debugDescription)"
        host.log(summary)
        if record.programs.contains(where: \.isRunning) {
            host.violate(.oneHolder, "a program or its child still runs when \(summary)")
        }
        checkDaemons(of: command, summary)
        // A command that is paused cannot stop its program, as the manual says.
        if !command.wasPausedOrKilled, !record.wasRemoved, let overlap = record.overlaps.first {
            host.violate(.oneHolder, "the program for \(overlap) ran beside that of the next holder")
        }
        if [.partition, .consume].contains(command.job), code == ProgramCommand.failure {
            host.violate(.goesOn, "the failure of one program has ended its command: \(summary)")
        }
        checkExitCode(code, of: command, summary)
        checkCommittedWork(command.worker.client)
        guard command.isUndisturbed, !record.wasRemoved, !record.hasMetShortage else { return }
        // The wait for former holders is a disturbance too. It can outlast the timeout of a request.
        guard !record.errors.contains("BUSY: after a restore or a takeover") else { return }
        let isUnhealthy = record.error is ProgramRunner.Loss && record.cause == nil
        if isUnhealthy { checkHealthFailure(of: command, summary) }
        let isStopped = code == 143 && record.stoppedAt != nil
        let isDone = [0, ProgramCommand.failure].contains(code) && command.job.runsOnce
        guard isUnhealthy || isStopped || isDone || command.hasFailedForChild,
            !record.errors.contains("starting again with a new session")
        else {
            return host.violate(.command, "without a fault \(summary)")
        }
        checkSignals(of: command, summary)
        checkDoneWork(of: command, summary)
        try await checkUnfinishedWork(of: command)
        let isLeft = try await hasEntry(command)
        guard command.isUndisturbed else { return }
        if isLeft { host.violate(.leftBehind, "its entry is still there when \(summary)") }
        command.record.change { $0.wasUndisturbed = true }
        for item in record.programs.compactMap({ $0.variables["HOLDFAST_ITEM"] }) { checkAttempts(of: "queue \(item)") }
    }

    /// A program's child must keep running if, and only if, the command has `--keep-daemons`, the program has
    /// succeeded, and there was no stop signal.
    private func checkDaemons(of command: ProgramCommand, _ summary: String) {
        let (record, hasFlag) = (command.record.value, command.has("keep-daemons"))
        for program in record.programs {
            let run = program.record.value
            if let release = run.releasedAt {
                let wasStopped = run.signals.contains(.terminate) || record.stoppedAt.map { $0 < release } == true
                // A signal from outside has ended the program. A paused command cannot notice that.
                let isCutShort = run.doneAt == nil && !command.wasPausedOrKilled
                if !hasFlag || run.code != 0 || wasStopped || isCutShort {
                    host.violate(.oneHolder, "a child outlives its hold without an orderly end, and \(summary)")
                }
            } else if hasFlag, program.hasLostDaemon, command.job.runsOnce, command.isUndisturbed, record.error == nil,
                record.stoppedAt == nil
            {
                host.violate(.command, "a daemon is stopped after an orderly end, and \(summary)")
            }
        }
    }

    /// The work of a program that a signal has ended must still be there, unless another run has done it.
    private func checkUnfinishedWork(of command: ProgramCommand) async throws {
        guard let program = command.record.value.programs.last, program.record.value.doneAt == nil else { return }
        let (client, item) = (command.worker.client, program.variables["HOLDFAST_ITEM"])
        let isGone: Bool
        if let item {
            isGone = try await client.get(Key("\(Self.name)-queue/\(item)")).content == nil
        } else {
            guard program.variables["HOLDFAST_FEED_STEP"] == "changes",
                let revision = program.variables["HOLDFAST_REVISION"].flatMap({ Int64($0) })
            else { return }
            isGone = try await client.changeFeeds().contains { $0.name == Self.name && $0.position.number >= revision }
        }
        let isDone = runs.value.contains { run in
            run.variables["HOLDFAST_ITEM"] == item
                && run.record.value.doneAt != nil
                && (item != nil || run.began >= program.began)
        }
        if isGone, !isDone, command.isUndisturbed, !hasRecovered.value, !host.isRecovering {
            host.violate(.itemsDone, "a stop of `\(command.job)` has completed work that no program has finished")
        }
    }

    private func hasEntry(_ command: ProgramCommand) async throws -> Bool {
        guard command.job == .partition, command.has("rejoin") else { return try await entry(of: command) != nil }
        return try await command.worker.client.partitions(of: Self.name).table().members.contains {
            $0.metadata == Value(command.label)
        }
    }

    /// The key with which a command holds or awaits its resource.
    private func entry(of command: ProgramCommand) async throws -> Holdfast.KeyValue? {
        let (client, label) = (command.worker.client, Value(command.label))
        switch command.job {
        case .lock:
            let entries = try await client.list(.prefix("\0holdfast/lock/\(Self.name)\0")).content
            return entries.first { $0.value.description.hasSuffix(command.label) }
        case .elect: return try await client.list(.prefix("\(Self.name)/")).content.first { $0.value == label }
        case .service:
            return try await client.get(Key(ProgramCommand.serviceKey)).content.flatMap { $0.value == label ? $0 : nil }
        case .queue:
            let tokens = command.record.value.programs.map(\.token)
            return try await client.list(.prefix("\(Self.name)-queue.taken/")).content.first {
                tokens.contains($0.modified.number)
            }
        case .partition, .feed, .consume: return nil
        }
    }
}
