internal import ChildPrograms
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `lock`: holds a lock while a program runs.
package struct LockCommand: SupervisingCommand {
    private static let isShared = Flag("shared", "share the lock with others that use --shared")
    private static let permits = Flag(
        "permits", .number(in: 1...Int(UInt32.max)), "use the lock as a semaphore with N permits")
    private static let label = Flag(
        "label", .text("TEXT"), "what --who shows for this process (default: host, process ID and the program's name)")
    private static let timeLimit = Flag(
        "wait", .timeLimit, "fail if the lock is not acquired in this time; 0s tries once (default: no limit)")
    private static let isCompatible = Flag(
        "etcd", "hold a key, as `etcdctl lock` does, and set ETCD_LOCK_KEY and ETCD_LOCK_REV")
    private static let others: Flag<[String]> = {
        // A name may contain commas, but no argument contains a zero byte.
        let names = FlagValueType<[String]>(placeholder: "NAME", allowed: "a name") { text in
            text.unicodeScalars.split(separator: "\0", omittingEmptySubsequences: false).map(String.init)
        }
        var flag = Flag("and", names, "also hold this lock; repeat it for up to 16 locks, all requested in one step")
        flag.separator = "\0"
        return flag
    }()
    private static let breaks = Flag(
        "break", "only stop the holders, or an election's winner, so that the next can begin")
    private static let minimum = Flag(
        "min-hold", .timeLimit,
        "keep the lock this long, even if the command ends earlier; up to 744h")
    private static let clears = Flag(
        "clear", "only end the --min-hold and --lock-delay times of the lock or election")
    private static let showsHolders = Flag("who", "only show who holds the lock and who waits")
    private static let showsAll = Flag("list", "only list all locks and elections, or those that begin with NAME")

    package static let entry = CommandEntry(
        "lock", ["[NAME]"], child: .words, "hold a lock while a program runs",
        details: """
            Processes get the lock in the order in which they asked, and keep their places through outages.
            The program gets HOLDFAST_LOCK_NAME, HOLDFAST_FENCE and HOLDFAST_LOCK_TOKEN, the fencing token: a number that rises with each holder.
            Without a program, the command prints the token and holds the lock until Ctrl-C. Every word after the name of the program belongs to the program.

            The exit code is the program's. It is 75 if others held the lock until the end of --wait, and 1 if the cluster did not respond or the program had to be stopped.
            `etcdctl lock NAME` takes the same lock.
            """,
        flags: [
            isShared, permits, others, SupervisedProgram.timeToLiveFlag, SupervisedProgram.graceFlag,
            SupervisedProgram.daemonsFlag, timeLimit, label,
            minimum, SupervisedProgram.maxHoldFlag, SupervisedProgram.lockDelayFlag, SupervisedProgram.outputFlag,
        ] + SupervisedProgram.healthFlags + [isCompatible, showsHolders, showsAll, clears, breaks],
        examples: [
            .init("lock jobs/nightly -- ./backup.sh", "run on one machine at a time"),
            .init(
                "lock jobs/hourly --wait 0s --min-hold 30m -- ./report.sh",
                "in cron on several machines: one of them runs it"),
            .init("lock accounts/ann --and accounts/bob -- ./transfer.sh", "hold two locks"),
            .init("lock --break jobs/nightly", "free a lock whose holder hangs"),
        ]
    ) { line throws(UsageError) in
        try line.reject([showsAll, showsHolders, clears, breaks, others])
        if try line.has(showsAll) {
            guard line.child.isEmpty else { throw line.problem("--list takes no lock, so it runs no program") }
            return LockListCommand(prefix: line.word(0) ?? "")
        }
        guard !line.words.isEmpty else { throw line.problem("missing NAME") }
        let command = try LockCommand(line)
        if try line.has(clears) {
            guard line.child.isEmpty else {
                throw line.problem("--clear does not take the lock, so it runs no program")
            }
            return LockClearCommand(name: command.name)
        }
        if try line.has(breaks) {
            guard line.child.isEmpty else {
                throw line.problem("--break does not take the lock, so it runs no program")
            }
            return LockBreakCommand(name: command.name)
        }
        guard try line.has(showsHolders) else { return command }
        guard line.child.isEmpty else { throw line.problem("--who does not take the lock, so it runs no program") }
        return LockHoldersCommand(name: command.name)
    }

    let name: String
    /// With those of `--and`.
    let names: [String]
    let mode: LockMode
    let label: String
    let timeLimit: Duration?
    let minimum: Duration
    let isCompatible: Bool
    let program: SupervisedProgram

    init(_ line: ParsedArguments) throws(UsageError) {
        try line.reject([Self.isShared, Self.permits, Self.isCompatible])
        name = line.words[0]
        guard !name.isEmpty else { throw line.problem("NAME is empty") }
        let others = try line.value(of: Self.others) ?? []
        guard !others.contains("") else { throw line.problem("--and is empty") }
        names = [name] + others
        guard Set(names).count <= Acquisition.locksMax else {
            throw line.problem("at most \(Acquisition.locksMax) locks can be held together")
        }
        mode =
            if let count = try line.value(of: Self.permits) {
                .semaphore(permits: count)
            } else {
                try line.has(Self.isShared) ? .shared : .exclusive
            }
        try line.reject([Self.label, Self.isCompatible])
        // Not the arguments, which may contain passwords.
        let programName = line.child.first?.split(separator: "/").last.map { " \($0)" } ?? ""
        label = try line.value(of: Self.label) ?? "\(ThisProcess.hostName) pid \(ThisProcess.id)\(programName)"
        guard label.utf8.count <= 1_024 else { throw line.problem("--label has more than 1,024 bytes") }
        timeLimit = try line.value(of: Self.timeLimit)
        for flag: any FlagDescription in [Self.minimum, SupervisedProgram.lockDelayFlag, Self.others] {
            try line.reject([flag, Self.isCompatible])
        }
        minimum = try line.value(of: Self.minimum) ?? .zero
        guard minimum <= .seconds(31 * 86_400) else { throw line.problem("--min-hold can be at most 744h") }
        isCompatible = try line.has(Self.isCompatible)
        program = try SupervisedProgram(line, .once)
    }

    package var formats: [OutputFormat] { OutputFormat.allCases }

    package func run(in context: CommandContext) async throws -> ExitCode {
        guard takesKeyLock(context) || !printsKey(context) else {
            let problem = "--write-out \(context.options.format.rawValue) prints the key of etcd's lock: add --etcd"
            throw CommandError(problem, code: .usage)
        }
        guard !takesKeyLock(context) || minimum + program.settings.lockDelay == .zero else {
            throw CommandError("etcd's locks have no minimum time and no lock delay", code: .usage)
        }
        guard !takesKeyLock(context) || names.count == 1 else {
            throw CommandError("etcd's locks cannot be taken together", code: .usage)
        }
        try program.checkTokensFit(adding: names, in: context)
        let deadline = timeLimit.map { HoldfastClock().now + $0 }
        do {
            return try await program.hold(resource, until: deadline, in: context) {
                acquisition(within: deadline.map { max($0 - .now, .milliseconds(100)) }, context)
            } _: {
                try await work($0, $1, context)
            }
        } catch let error as HoldfastError where error.isLockBusy || (timeLimit == .zero && error.code == .taken) {
            throw CommandError(
                "lock \(names.joined(separator: " or ")) is held by another process, or waits for the lock delay or minimum time of one",
                code: .busy)
        }
    }

    private var resource: String { (names.count == 1 ? "lock " : "locks ") + names.joined(separator: ", ") }

    private func takesKeyLock(_ context: CommandContext) -> Bool { isCompatible || context.dialect == .etcdctl }

    private func printsKey(_ context: CommandContext) -> Bool {
        program.command.isEmpty
            && (context.dialect == .etcdctl || !OutputFormat.common.contains(context.options.format))
    }

    private func acquisition(within time: Duration?, _ context: CommandContext) -> Acquisition {
        let patience: Acquisition.Patience = time.map { .atMost($0) } ?? .unlimited
        // etcd's lock service cannot try without waiting, so `--wait 0s` waits for 100 ms.
        guard !takesKeyLock(context) else { return Acquisition(.keyLock(name), .exclusive, patience) }
        return Acquisition(.locks(names), mode, timeLimit == .zero ? .tryOnly : patience, label: label)
    }

    private func work(_ hold: Hold, _ attempt: ProgramRunner.Attempt, _ context: CommandContext) async throws -> Int32 {
        let session = hold.session
        guard minimum > .zero else { return try await runProgram(hold, attempt, context) }
        // Set the minimum time only if the program can start. Otherwise that time would pass without a run.
        try Supervisor(session, grace: nil).checkStart()
        do {
            for lock in hold.locks { try await session.keep(lock, for: minimum) }
            return try await runProgram(hold, attempt, context)
        } catch {
            guard !attempt.runner.hasStarted else { throw error }
            // The program has not started, so end the minimum time: another machine may be able to run it. Shared holders have one minimum time together, which stays.
            if mode == .shared {
                attempt.runner.note("the minimum time of a shared lock stays: `holdfast lock --clear` ends it")
            }
            for lock in hold.locks { try await undoMinimum(of: lock, in: session) }
            throw error
        }
    }

    /// A new attempt would wait for the minimum time of this one.
    private func undoMinimum(of lock: HeldLock, in session: Session) async throws {
        let deadline = HoldfastClock().now + session.timeToLive
        while true {
            do throws(HoldfastError) {
                return try await session.keep(lock, for: .zero)
            } catch {
                guard error.isPassing else { return }
                guard .now < deadline, (try? await session.client.clock.sleep(for: .milliseconds(200))) != nil else {
                    throw CommandError(
                        "the program did not start, and lock \(lock.name) may stay taken for its minimum time: \(error.message)\nTo end that time, use `holdfast lock --clear`."
                    )
                }
            }
        }
    }

    private func runProgram(
        _ hold: Hold, _ attempt: ProgramRunner.Attempt, _ context: CommandContext
    ) async throws -> Int32 {
        let (session, key, lock) = (hold.session, hold.key, hold.locks.first { $0.name == name } ?? hold.locks[0])
        // The last one counts as the innermost.
        let tokens = hold.tokens.filter { $0 != lock.token } + [lock.token]
        func text(_ tokens: [FencingToken]) -> String { tokens.map(\.description).joined(separator: " ") }
        if program.command.isEmpty {
            if let key, printsKey(context) {
                try await context.showKey(key, session)
            } else {
                try context.show(
                    Lines("\(lock.token.number)"),
                    json: .members([
                        "name": .text(name), "token": .number(lock.token.number), "fence": .text(text(tokens)),
                        "lease": .text("\(session.lease)"),
                    ]),
                    table: TextTable(["name", "token", "lease"], [[name, "\(lock.token.number)", "\(session.lease)"]]))
            }
        }
        var variables = [
            "HOLDFAST_LOCK_NAME": name, "HOLDFAST_LOCK_TOKEN": "\(lock.token.number)",
            FencingToken.variable: text(context.fences + tokens),
        ]
        if let key, !program.command.isEmpty {
            let revision = try await revision(whileHolding: key, session)
            variables.merge(["ETCD_LOCK_KEY": "\(key)", "ETCD_LOCK_REV": "\(revision.number)"]) { $1 }
        }
        return try await attempt.run(variables: variables)
    }

    /// etcdctl gives its program the revision after its wait. The token is from before the wait, and so may be lower
    /// than the revision of the previous holder.
    private func revision(whileHolding key: Key, _ session: Session) async throws -> Revision {
        let found = try await session.client.get(key)
        guard found.content != nil else {
            throw HoldfastError(.sessionExpired, .notApplied, "the key of lock \(name) was deleted")
        }
        return found.revision
    }
}

extension CommandContext {
    /// Prints the key that represents the lock or the won election, as etcdctl does.
    func showKey(_ key: Key, _ session: Session) async throws {
        let found: RangeResponse = try await session.client.ask(.kvRange, RangeRequest(key: key.bytes))
        try show(found, notation.lines(found.kvs), table: notation.table(found.kvs))
    }
}
