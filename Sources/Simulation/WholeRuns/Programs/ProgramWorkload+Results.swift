internal import ChildPrograms
internal import Coordination
internal import Holdfast
internal import LinuxSystem
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// What a command gives to its programs and reports must agree with the history, under all faults.
extension ProgramWorkload {
    /// The model's keys; nil after a restore or takeover, because the store may then lack work that was done.
    func firstKeys(_ client: HoldfastClient) -> KeyVersions? {
        guard !hasRecovered.value, !host.isRecovering else { return nil }
        return ResponseChecker.current.window(at: client.configuration.endpoints).history?.keys
    }

    /// The revision of the token has written the entry of this command, or has taken this item.
    func checkToken(of program: SimulatedProgram, input: [UInt8], _ command: ProgramCommand) {
        guard let keys = firstKeys(command.worker.client) else { return }
        let (variables, written) = (program.variables, keys.changes(at: program.token).map(\.current))
        let isOwn: Bool
        switch command.job {
        case .lock, .elect:
            isOwn =
                variables[command.job == .lock ? "HOLDFAST_LOCK_TOKEN" : "HOLDFAST_ELECTION_TOKEN"]
                == "\(program.token)"
                && written.contains { entry in
                    let life = command.window.history?.lease(
                        entry.lease, at: command.window.history?.moments(at: program.token).lowerBound ?? 0)
                    return entry.value.reversed().starts(with: command.label.utf8.reversed())
                        && life.map { command.has("ttl=\($0.seconds)") } ?? true
                }
        case .queue:
            let id = variables["HOLDFAST_ITEM"] ?? ""
            isOwn =
                written.contains { $0.key == Array("\(Self.name)-queue.taken/\(id)".utf8) }
                && keys[Array("\(Self.name)-queue/\(id)".utf8), at: program.token]?.value == input
        case .service, .partition, .feed, .consume: isOwn = true
        }
        if !isOwn {
            host.violate(
                .command, "a program of `\(command.job)` has token \(program.token), which wrote \(written.map(\.text))"
            )
        }
    }

    func checkExitCode(_ code: Int32, of command: ProgramCommand, _ summary: String) {
        let record = command.record.value
        let (isOnce, programCode) = (command.job.runsOnce, record.programs.last?.record.value.code)
        let agrees: Bool
        if command.hasFailedForChild {
            agrees = code == 1
        } else if let error = record.error {
            // A command that has started a program must wait through outages, unless it runs only one program and has
            // lost that program's resource.
            let mayEnd = isOnce || record.programs.isEmpty || record.cause?.isPassing != true
            agrees = code == 1 && mayEnd && (record.cause != nil || error is ProgramRunner.Loss)
        } else if isOnce, let programCode {
            agrees = code == programCode
        } else {
            agrees = code == 143 && record.stoppedAt != nil
        }
        if !agrees || (isOnce && record.programs.count > 1) {
            host.violate(
                .command, "after \(record.programs.count) programs, the last with \(programCode ?? -1), \(summary)")
        }
    }

    /// A command gives up only after the failed checks that its flags ask for, and gives a new program its time.
    func checkHealthFailure(of command: ProgramCommand, _ summary: String) {
        let record = command.record.value
        guard let program = record.programs.last, let last = record.checks.last else { return }
        let (needed, failed) = (command.has("health-failures") ? 2 : 3, record.checks.filter { !$0.passes }.count)
        let startTime = Duration.milliseconds(500) * needed + .seconds(command.has("health-start") ? 1 : 0)
        let agrees =
            failed < record.checks.count
            ? failed == needed || (failed > needed && record.stoppedAt != nil)
            : failed >= needed && last.at - program.began > startTime * 0.9
        if !agrees {
            host.violate(.command, "after \(failed) of \(record.checks.count) checks have failed, \(summary)")
        }
    }

    /// Without a fault a program gets SIGTERM and SIGKILL at the times of `--finish` and `--grace`, and the signals that are meant for it.
    func checkSignals(of command: ProgramCommand, _ summary: String) {
        let record = command.record.value
        // The programs of a group are also stopped when their partitions move.
        guard let program = record.programs.last, program.variables["HOLDFAST_PARTITION"] == nil else { return }
        let run = program.record.value
        func expect(
            _ signals: [Signal], _ delay: Duration, after time: Duration?, within slack: Duration = .milliseconds(300)
        ) {
            let arrival = signals.compactMap { run.arrivals[$0] }.min()
            let isEarly = arrival.map { arrival in time.map { arrival < $0 + delay * 0.9 } ?? true } ?? false
            let isLate =
                time.map { program.began < $0 && arrival ?? run.endedAt ?? $0 > $0 + delay * 1.1 + slack } ?? false
            guard isEarly || isLate else { return }
            host.violate(
                .command,
                "a program gets \(signals) at \(arrival ?? .zero), not \(delay) after \(time ?? .zero): \(summary)")
        }
        expect([.user1, .user2], .zero, after: record.unhealthySince)
        guard command.job.runsOnce else {
            let finish = command.has("finish=0s") ? 0 : command.has("finish=1s") ? 1 : 15
            expect([.terminate], .seconds(finish), after: record.stoppedAt.map { min($0, record.broadcastAt ?? $0) })
            return expect([.kill], .seconds(command.has("grace") ? 2 : 10), after: run.arrivals[.terminate])
        }
        // A service waits for the removal of its address.
        guard record.error == nil else { return }
        expect([.terminate], .zero, after: record.stoppedAt, within: .milliseconds(1_300))
        expect([.kill], .zero, after: nil)
    }

    func checkCommittedWork(_ client: HoldfastClient) {
        if let finding = firstKeys(client).flatMap(committed.findLoss) { host.violate(.itemsDone, finding) }
    }

    /// Checks the committed work of a command that has ended without a fault.
    func checkDoneWork(of command: ProgramCommand, _ summary: String) {
        guard let keys = firstKeys(command.worker.client) else { return }
        for program in command.record.value.programs where command.mustCount(program) {
            guard let piece = committed.findUncommitted(of: program, in: keys) else { continue }
            host.violate(.itemsOnce, "a program has succeeded with \(piece), which is not committed when \(summary)")
        }
    }
}
