internal import Holdfast
internal import Workloads

/// The error that a closure of a workload throws at random.
struct PlannedFailure: Error, CustomStringConvertible {
    var description = "planned failure"
}

/// Helpers that repeat and cancel calls, as long-lived programs do.
extension Worker {
    /// Delays before a cancellation. Most last a few round trips.
    private static let timesToCancel: [Duration] = [
        .milliseconds(1), .milliseconds(4), .milliseconds(4), .milliseconds(15), .milliseconds(60), .milliseconds(400),
    ]

    /// Runs `call` in a child task, which is cancelled a moment after the first call of `cancelSoon`. Returns the
    /// result of `call`.
    ///
    /// - Throws: ``HoldfastError/Code/cancelled`` in place of a `CancellationError` that this function has caused.
    func runCancellable<Success>(_ call: (_ cancelSoon: @escaping @Sendable () -> Void) async throws -> Success)
        async throws -> Success
    {
        let (requests, sender) = AsyncStream.makeStream(of: Void.self)
        let result = await withoutActuallyEscaping(call) { call in
            let child = ChildCall { try await call { sender.yield() } }
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await child.run() }
                group.addTask {
                    for await _ in requests { break }
                    try? await pause(upTo: pick(Self.timesToCancel))
                }
                await group.next()
                group.cancelAll()
            }
            return child.result
        }
        if case .failure(is CancellationError) = result, !Task.isCancelled {
            throw HoldfastError(.cancelled, .notApplied, "the workload has cancelled the call")
        }
        return try result.get()
    }

    /// Cancels one call in five, unless the faults are over.
    func mayCancel<Success>(_ call: () async throws -> Success) async throws -> Success {
        guard !host.isStopping, happens(oneIn: 5) else { return try await call() }
        return try await runCancellable { cancelSoon in
            cancelSoon()
            return try await call()
        }
    }

    /// Repeats a step until the task is cancelled, also after the faults. The next step follows at once, unless a fault has ended this one.
    func keepCalling(_ step: () async throws -> Void) async throws {
        while true {
            try Task.checkCancellation()
            do {
                try await step()
            } catch is PlannedFailure {
            } catch let error as HoldfastError {
                host.logFailure(error)
                try await pause(upTo: error.code == .cancelled ? .milliseconds(20) : .seconds(1))
            }
        }
    }

    /// Retries a call that has timed out, or that ``mayCancel(_:)`` has cancelled.
    func retryInOutage(_ call: () async throws -> Void) async throws {
        while true {
            do {
                return try await mayCancel(call)
            } catch let error as HoldfastError where error.kind == .unavailable || error.code == .cancelled {
                try await pause(upTo: .milliseconds(error.code == .cancelled ? 5 : 200))
            }
        }
    }

    /// Runs `body` with another client, whose requests may time out long before its sessions do, and with the fields of its warnings.
    func withObservedClient(_ body: (HoldfastClient, Guarded<[[String: String]]>) async throws -> Void) async throws {
        let (warnings, log) = (Guarded<[[String: String]]>([]), client.configuration.hooks.log)
        var configuration = client.configuration
        configuration.requestTimeout = pick([.milliseconds(500), .seconds(2), configuration.requestTimeout])
        configuration.hooks.log = { entry in
            if entry.level == .warning { warnings.change { $0.append(entry.fields) } }
            log?(entry)
        }
        try await HoldfastClient.connected(with: configuration) { try await body($0, warnings) }
    }
}

/// Unchecked `Sendable`: the closure runs once while its caller waits, and the result is read after that.
private final class ChildCall<Success>: @unchecked Sendable {
    /// Set to nil after it has run, because the task may outlive the closure's scope by a moment.
    private var call: (() async throws -> Success)?
    private(set) var result: Result<Success, any Error> = .failure(CancellationError())

    init(_ call: @escaping () async throws -> Success) { self.call = call }

    func run() async {
        guard let call = call.take() else { return }
        do { result = .success(try await call()) } catch { result = .failure(error) }
    }
}
