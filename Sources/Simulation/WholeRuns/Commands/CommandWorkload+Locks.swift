internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// `lock` and `elect` without a program, and writes with their tokens.
extension CommandWorkload {
    private typealias Mode = (flags: [String], asked: LockMode, stored: FencedLockEntry.Mode)

    private static let modes: [Mode] = [
        ([], .exclusive, .exclusive), (["--shared"], .shared, .shared),
        (["--permits=2"], .semaphore(permits: 2), .permit(of: 2)),
    ]

    /// While this client holds a lock, `lock` shows it, and gets it only in a mode that fits.
    func useHeldLock(_ worker: Worker) async throws {
        let (name, mode) = ("commands-\(draw.mark().filter(\.isNumber))", worker.pick(Self.modes) { $0.flags })
        try await holding(name, mode.asked, worker) { holder in
            switch worker.pickFlags(
                ["--who"], ["--list"], ["--clear"], ["--shared", "--permits", "--wait", "--label", "--ttl"])
            {
            case ["--clear"]: try await clear(beside: holder, worker)
            case let flags where flags.count == 1: try await showHolder(holder, isList: flags == ["--list"], worker)
            default: try await lock(beside: holder, in: mode, worker)
            }
        }
    }

    /// While this client holds a lock, a write with its token succeeds. Afterwards that is rejected, also beside a valid token.
    func writeUnderLock(_ worker: Worker) async throws {
        let (name, mode) = ("commands-\(draw.mark().filter(\.isNumber))", worker.pick(Self.modes))
        try await holding("\(name)-outer", .exclusive, worker) { outer in
            let inner = try await holding(name, mode.asked, worker) { inner in
                try await write(under: worker.pick([[inner], [inner, outer]]), worker)
            }
            guard let inner else { return }
            try await write(under: worker.pick([[inner], [inner, outer], [outer, inner]]), worker)
        }
    }

    /// Holds the lock in another task, because the commands of this one would carry the token by themselves.
    @discardableResult
    private func holding(_ name: String, _ mode: LockMode, _ worker: Worker, _ body: (HeldLock) async throws -> Void)
        async throws -> HeldLock?
    {
        let (held, released) = (AsyncStream.makeStream(of: HeldLock.self), AsyncStream.makeStream(of: Void.self))
        async let holding: Void = {
            defer { held.continuation.finish() }
            try await worker.client.withLock(name, mode, label: "holder", timeToLive: .seconds(5)) { lock in
                held.continuation.yield(lock)
                for await _ in released.stream {}
            }
        }()
        let lock = await held.stream.first { _ in true }
        if let lock { try await body(lock) }
        released.continuation.finish()
        try await holding
        return lock
    }

    private func write(under locks: [HeldLock], _ worker: Worker) async throws {
        var call = worker.pick([put, put, delete, compareAndSet, { self.transaction($0) }])(worker)
        call.endings = { [valid = call.endings] window, result in
            let held = window.revisions.map { revision in
                locks.allSatisfy { window.history?.keys[$0.key, at: revision] != nil }
            }
            guard let endings = valid(window, result) else { return nil }
            return (held.contains(true) ? endings : []) + (held.contains(false) ? [.failed] : [])
        }
        try await run(call, worker, variables: ["HOLDFAST_FENCE": locks.map { "\($0.token)" }.joined(separator: " ")])
    }

    private func showHolder(_ lock: HeldLock, isList: Bool, _ worker: Worker) async throws {
        let shown = ["token": "\(lock.token.number)", "label": "holder"]
        let call = CommandLineCall(["lock", lock.name, isList ? "--list" : "--who"], formats: [.json]) { window, _ in
            window.lacks(lock.key) ? nil : [.done(json: shown.below(isList ? "locks.0" : "entries.0"))]
        }
        try await run(call, worker)
    }

    /// `lock --clear` on a held lock must succeed only for its holder.
    private func clear(beside holder: HeldLock, _ worker: Worker) async throws {
        let isOwn = worker.happens(oneIn: 3)
        let call = CommandLineCall(["lock", holder.name, "--clear"], changesData: true) { window in
            window.lacks(holder.key) ? nil : [isOwn ? .done() : .failed]
        }
        try await run(call, worker, variables: isOwn ? ["HOLDFAST_FENCE": "\(holder.token)"] : [:])
    }

    /// The command releases the lock when its output is closed.
    private func lock(beside holder: HeldLock, in held: Mode, _ worker: Worker) async throws {
        let (mode, time) = (worker.pick([held, Self.modes[0]]) { $0.flags }, worker.pick(["0s", "300ms"]))
        let flags = mode.flags + ["--wait", time, "--label=second", "--ttl=4"]
        var call = CommandLineCall(["lock", holder.name] + flags, formats: [.simple, .json]) { window, result in
            // It may lose its session, and a wait may end before the response has arrived.
            guard result.code != 1, result.code != 75 || mode.stored == .exclusive || time == "0s" else { return nil }
            guard mode.stored != .exclusive else {
                return window.lacks(holder.key) ? nil : [.init(code: 75, output: "")]
            }
            return window.moments.compactMap { moment in
                guard let history = window.history,
                    case .registry(.hold(.take(let entry)), _) = history.moments[moment].command,
                    case .success(.registry(let whole)) = history.moments[moment].outcome?.result,
                    case .hold(.placed(let token, _, _)) = whole.result,
                    entry.names.map(\.bytes.string) == [holder.name],
                    entry.mode == mode.stored, entry.label.string == "second",
                    history.lease(entry.lease, at: moment)?.seconds == 4
                else { return nil }
                return .done("\(token)\n", json: ["token": "\(token)", "fence": "held/\(holder.name)=\(token)"])
            }
        }
        call.linesMax = { _ in 1 }
        try await run(call, worker)
    }

    /// All clients compete in one election. The command resigns when its output is closed.
    func elect(_ worker: Worker) async throws {
        let (name, value) = ("commands-election", draw.mark())
        func leaders(_ window: Window) -> [MVCC.KeyValue?] {
            window.revisions.map { revision in
                window.history?.keys.list(.prefix(Array("\(name)/".utf8)), at: revision).min { $0.created < $1.created }
            }
        }
        var call = CommandLineCall(["elect", name, value, "--ttl=3"], formats: [.simple, .json]) { window, result in
            guard result.code != 1 else { return nil }
            return leaders(window).compactMap { $0?.value.string == value ? $0?.created.number : nil }.map {
                .done("\($0)\n", json: ["token": "\($0)"])
            }
        }
        if worker.pickFlags(["--ttl"], ["--observe"]) == ["--observe"] {
            call = CommandLineCall(["elect", name, "--observe"], formats: [.json]) { window, _ in
                // An election has no winner while the cluster waits for former holders.
                (leaders(window) + (window.hasRecovery ? [nil] : [])).map {
                    .done(json: ["leader.value": $0?.value.base64 ?? "", "leader.token": "\($0?.created.number ?? 0)"])
                }
            }
        }
        call.linesMax = { _ in 1 }
        try await run(call, worker)
    }
}

extension HeldLock {
    /// The key of the lock's entry.
    fileprivate var key: [UInt8] { FencedLockQueue(Array(name.utf8))?.key(of: token.number) ?? [] }
}
