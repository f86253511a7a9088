internal import Holdfast
internal import LinuxSystem
internal import ChaosCore

/// Acquires the lock in turn with other clients, and increments counters while it holds it: reads a number and writes the next one.
struct LockHolder {
    private let flags: HolderFlags
    private let client: HoldfastClient
    private let file: FencedFile

    init(_ flags: HolderFlags, _ client: HoldfastClient) {
        self.flags = flags
        self.client = client
        file = FencedFile(flags.file)
    }

    func run() async {
        var plan = flags.plan
        while true {
            let due = ContinuousClock.now + .milliseconds(flags.period)
            let turn = plan.next()
            do {
                try await client.withLock(LockGenerator.lockName, timeToLive: LockGenerator.timeToLive) { lock in
                    await hold(lock, turn)
                }
            } catch {
                report(.failed(reason: Self.reason(error)))
            }
            try? await Task.sleep(until: due)
        }
    }

    private func hold(_ lock: HeldLock, _ turn: LockGenerator.Turn) async {
        report(.entered(token: lock.token.number))
        if let clientFault = turn.clientFault {
            Task.detached { await suffer(clientFault, after: .microseconds(turn.delay)) }
        }
        await withTaskCancellationHandler {
            await count(.store, lock.token, turn.care)
            await count(.file, lock.token, turn.care)
        } onCancel: {
            report(.cancelled)
        }
        report(.left)
    }

    private func suffer(_ clientFault: LockGenerator.ClientFault, after time: Duration) async {
        try? await Task.sleep(for: time)
        switch clientFault {
        case .stop(let milliseconds):
            report(.stopped(milliseconds: milliseconds))
            Signal.stop.raise()
            report(.resumed)
        case .kill:
            report(.died)
            Signal.kill.raise()
        }
    }

    // MARK: Counting

    private func count(_ counter: LockEvent.Counter, _ token: FencingToken, _ care: LockGenerator.Care) async {
        var number = 0
        do {
            let before = try await relying(on: token, care) { try await read(counter, token, care) }
            number = (before?.text?.split(separator: " ").first.flatMap { Int($0) } ?? 0) + 1
            let value = Value("\(number) \(token.number)")
            try await relying(on: token, care) { try await write(value, counter, token, care) }
            report(.counted(counter, number))
        } catch {
            // If the number is still 0, the read failed, so nothing was written.
            let mayBeWritten = number > 0 && (error as? HoldfastError)?.outcome != .notApplied
            let reason = Self.reason(error)
            report(
                mayBeWritten ? .unknown(counter, number, reason: reason) : .rejected(counter, number, reason: reason))
        }
    }

    private func read(
        _ counter: LockEvent.Counter, _ token: FencingToken, _ care: LockGenerator.Care
    ) async throws -> Value? {
        switch counter {
        case .store: try await client.get(Key(LockGenerator.countKey)).content?.value
        case .file: try await file.contents(under: fence(token, care))
        }
    }

    private func write(
        _ value: Value, _ counter: LockEvent.Counter, _ token: FencingToken, _ care: LockGenerator.Care
    ) async throws {
        switch counter {
        case .store: try await client.put(Key(LockGenerator.countKey), value)
        case .file: try await file.replace(with: value, under: fence(token, care))
        }
    }

    /// Runs `body` like a program that reacts to the loss of its lock in this way.
    private func relying<Output: Sendable>(
        on token: FencingToken, _ care: LockGenerator.Care, _ body: @escaping @Sendable () async throws -> Output
    ) async throws -> Output {
        switch care {
        case .full: try await body()
        // The new task inherits the session and the fencing token, but not the cancellation.
        case .deaf: try await Task { try await body() }.value
        case .tokenOnly: try await Task.detached { try await withFencingTokens([token]) { try await body() } }.value
        case .none: try await Task.detached { try await body() }.value
        }
    }

    /// Returns the fencing token for the file. Without care, all holders use the same constant token, so the file never rejects a write.
    private func fence(_ token: FencingToken, _ care: LockGenerator.Care) -> FencingToken {
        care == .none ? FencingToken("held/\(LockGenerator.lockName)=1") ?? token : token
    }

    private static func reason(_ error: any Error) -> String { (error as? HoldfastError)?.code.name ?? "\(error)" }

    // MARK: Events

    private func report(_ kind: LockEvent.Kind) {
        let event = LockEvent(client: flags.client, time: Clocks.monotonic() - flags.origin, kind)
        Terminal.write("\(event.line)\n", to: .output)
    }
}
