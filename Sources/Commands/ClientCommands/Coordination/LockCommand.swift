#if Mutations
    internal import Mutations
#endif

internal import ChildPrograms
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `lock`: holds a lock while a program runs.
struct LockCommand: SupervisingCommand {
    private static let isShared = Flag("shared", "share the lock with others that use --shared")
    private static let permits = Flag(
        "permits", .number(in: 1...Int(UInt32.max)), "use the lock as a semaphore with N permits")
    private static let label = Flag(
        "label", .text("TEXT"), "what --who shows for this process (default: host, process ID and the program's name)")
    private static let timeLimit = Flag(
        "wait", .timeLimit, "fail if the lock is not acquired in this time; 0s tries once (default: no limit)")
    private static let isCompatible = Flag(
        "etcd", "use the lock of `etcdctl lock`, so that both exclude each other")
    private static let minimum = Flag(
        "min-hold", .timeLimit,
        "the lock stays taken for at least this time, also after the command has ended; up to 744h")
    private static let clears = Flag(
        "clear", "end the minimum times and lock delays of the lock or election, instead of taking it")
    private static let showsHolders = Flag("who", "show who holds the lock and who waits, instead of taking it")
    private static let showsAll = Flag("list", "list all locks and elections, or those that begin with NAME")

    static let entry = CommandEntry(
        "lock", ["[NAME]"], child: .words, "hold a lock while a program runs",
        details: """
            Waiting processes get the lock in the order in which they came. The program's environment has
              HOLDFAST_LOCK_NAME    NAME
              HOLDFAST_LOCK_TOKEN   the fencing token: a number that rises with each holder. Pass it to the
                                    resource that the lock protects, so that it can reject lower ones.
              HOLDFAST_FENCE        makes the cluster reject writes of `holdfast put` and other
                                    commands once the lock is lost; other clients send its value in the
                                    metadata holdfast-fence
              HOLDFAST_ENDPOINTS    the endpoints of the cluster
            Without a program, prints the token and holds the lock until Ctrl-C. Every word after the name of the program belongs to it.
            The exit code is the program's, or 75 if other processes held the lock until the end of --wait. If the cluster did not respond by then, it is 1. If the cluster does not respond for three quarters of --ttl, the program receives SIGTERM.
            It is killed before another process can get the lock, and the exit code is then 1.
            The lock is released when the program and all that it has started have ended. Processes that outlive the program get SIGTERM after a second.
            The program gets the signals that this command gets. If it fails --health, it is stopped, the lock is released, and the exit code is 1.
            `etcdctl lock NAME` takes a different lock, without fencing tokens. --etcd uses that one, and sets ETCD_LOCK_KEY and ETCD_LOCK_REV.
            """,
        flags: [
            isShared, permits, SupervisedProgram.timeToLiveFlag, SupervisedProgram.graceFlag, timeLimit, label,
            minimum, SupervisedProgram.lockDelayFlag,
        ] + SupervisedProgram.healthFlags + [isCompatible, showsHolders, showsAll, clears],
        examples: [
            .init("lock jobs/nightly -- ./backup.sh", "run on one machine at a time"),
            .init("lock jobs/nightly --wait 0s -- ./backup.sh", "skip the run if another process holds the lock"),
            .init(
                "lock jobs/hourly --wait 0s --min-hold 30m -- ./report.sh",
                "in cron on several machines: one of them runs it"),
            .init("lock downloads --permits 3 -- ./fetch.sh", "up to three at a time"),
            .init("lock --who jobs/nightly", "show the holder and the queue"),
            .init("lock --list", "show every lock that is held"),
        ]
    ) { line throws(UsageError) in
        try line.reject([showsAll, showsHolders, clears])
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
        guard try line.has(showsHolders) else { return command }
        guard line.child.isEmpty else { throw line.problem("--who does not take the lock, so it runs no program") }
        return LockHoldersCommand(name: command.name)
    }

    let name: String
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
        for flag in [Self.minimum, SupervisedProgram.lockDelayFlag] { try line.reject([flag, Self.isCompatible]) }
        minimum = try line.value(of: Self.minimum) ?? .zero
        guard minimum <= .seconds(31 * 86_400) else { throw line.problem("--min-hold can be at most 744h") }
        isCompatible = try line.has(Self.isCompatible)
        program = try SupervisedProgram(line, .once)
    }

    var formats: [OutputFormat] { OutputFormat.allCases }

    func run(in context: CommandContext) async throws -> ExitCode {
        guard takesKeyLock(context) || !printsKey(context) else {
            let problem = "--write-out \(context.options.format.rawValue) prints the key of etcd's lock: add --etcd"
            throw CommandError(problem, code: .usage)
        }
        guard !takesKeyLock(context) || minimum + program.settings.lockDelay == .zero else {
            throw CommandError("etcd's locks have no minimum time and no lock delay", code: .usage)
        }
        let deadline = timeLimit.map { HoldfastClock().now + $0 }
        do {
            return try await program.hold("lock \(name)", until: deadline, in: context) { attempt in
                try await acquire(attempt, within: deadline.map { max($0 - .now, .milliseconds(100)) }, context)
            }
        } catch let error as HoldfastError where error.isLockBusy {
            throw busy
        }
    }

    private func takesKeyLock(_ context: CommandContext) -> Bool { isCompatible || context.dialect == .etcdctl }

    private func printsKey(_ context: CommandContext) -> Bool {
        program.command.isEmpty
            && (context.dialect == .etcdctl || !OutputFormat.common.contains(context.options.format))
    }

    private var busy: CommandError {
        CommandError(
            "lock \(name) is held by another process, or waits for the lock delay or minimum time of one", code: .busy)
    }

    private func acquire(
        _ attempt: ProgramRunner.Attempt, within time: Duration?, _ context: CommandContext
    ) async throws -> Int32 {
        let session = attempt.session
        if takesKeyLock(context) {
            // etcd's lock service cannot try without waiting, so `--wait 0s` waits for 100 ms.
            return try await session.withKeyLock(name, waitAtMost: time) {
                try await work($0, key: $1, attempt, context)
            }
        }
        guard timeLimit != .zero else {
            #if Mutations
                if mode != .exclusive, hasMutation(.tryIgnoresMode) {
                    let result = try await session.tryLock(name, label: label) {
                        try await work($0, key: nil, attempt, context)
                    }
                    guard let result else { throw busy }
                    return result
                }
            #endif
            let code = try await session.tryLock(name, mode, label: label) {
                try await work($0, key: nil, attempt, context)
            }
            guard let code else { throw busy }
            return code
        }
        return try await session.withLock(name, mode, waitAtMost: time, label: label) {
            try await work($0, key: nil, attempt, context)
        }
    }

    /// - Parameter key: the key that shows etcd's clients who holds the lock.
    private func work(
        _ lock: HeldLock, key: Key?, _ attempt: ProgramRunner.Attempt, _ context: CommandContext
    ) async throws -> Int32 {
        let session = attempt.session
        if await session.client.isHeldByEtcdClientToo(lock) {
            attempt.runner.note(
                "warning: a client of etcd holds a lock \(name) too, or leads an election of that name. The two do not exclude each other: use --etcd to wait for it."
            )
        }
        guard minimum > .zero else { return try await runProgram(lock, key: key, attempt, context) }
        // Otherwise the period would pass without a run.
        try Supervisor(session, grace: nil).checkStart()
        do {
            try await session.keep(lock, for: minimum)
            return try await runProgram(lock, key: key, attempt, context)
        } catch {
            // Another machine may be able to run it. Shared holders have one time together, which stays.
            if !attempt.runner.hasStarted, mode == .shared {
                attempt.runner.note("the minimum time of a shared lock stays: `holdfast lock --clear` ends it")
            }
            if !attempt.runner.hasStarted { try await undoMinimum(of: lock, in: session) }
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
                        "the program did not start, and lock \(name) may stay taken for its minimum time: \(error.message)\nTo end that time, use `holdfast lock --clear`."
                    )
                }
            }
        }
    }

    private func runProgram(
        _ lock: HeldLock, key: Key?, _ attempt: ProgramRunner.Attempt, _ context: CommandContext
    ) async throws -> Int32 {
        let session = attempt.session
        if program.command.isEmpty {
            if let key, printsKey(context) {
                try await context.showKey(key, session)
            } else {
                try context.show(
                    Lines("\(lock.token.number)"),
                    json: .members([
                        "name": .text(name), "token": .number(lock.token.number), "fence": .text("\(lock.token)"),
                        "lease": .text("\(session.lease)"),
                    ]),
                    table: TextTable(["name", "token", "lease"], [[name, "\(lock.token.number)", "\(session.lease)"]]))
            }
        }
        var variables = [
            "HOLDFAST_LOCK_NAME": name, "HOLDFAST_LOCK_TOKEN": "\(lock.token.number)",
            CommandContext.fenceVariable: context.fenceText(adding: lock.token),
        ]
        if let key { variables.merge(["ETCD_LOCK_KEY": "\(key)", "ETCD_LOCK_REV": "\(lock.token.number)"]) { $1 } }
        return try await attempt.run(variables: variables)
    }
}

extension CommandContext {
    /// Prints the key that represents the lock or the leadership, as etcdctl does.
    func showKey(_ key: Key, _ session: Session) async throws {
        let found: RangeResponse = try await session.client.ask(.kvRange, RangeRequest(key: key.bytes))
        try show(found, notation.lines(found.kvs), table: notation.table(found.kvs))
    }
}
