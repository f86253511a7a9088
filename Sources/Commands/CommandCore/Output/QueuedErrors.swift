internal import Holdfast
internal import LinuxSystem
internal import Synchronization

extension CommandContext {
    /// Runs `body` with a standard error that never blocks, and then waits until all is written. A full pipe or Ctrl-S must not delay a SIGKILL.
    func withQueuedErrors<Result>(_ body: (CommandContext) async throws -> Result) async rethrows -> Result {
        let (queue, direct) = (QueuedErrors(console), console.write)
        var context = self
        context.console.write = { bytes, stream in stream == .error ? queue.add(bytes) : direct(bytes, stream) }
        do {
            let result = try await body(context)
            await queue.flush()
            return result
        } catch {
            await queue.flush()
            throw error
        }
    }
}

private final class QueuedErrors: Sendable {
    /// Further messages are dropped.
    private static let bytesMax = 1 << 20

    private let console: Console
    /// Nil while no thread writes.
    private let waiting = Mutex<[UInt8]?>(nil)

    init(_ console: Console) { self.console = console }

    func add(_ bytes: [UInt8]) -> Bool {
        waiting.withLock { waiting in
            if waiting == nil {
                // At the limit on tasks the user needs the message most.
                guard
                    (try? DetachedThread.start(name: "holdfast-errors") { self.write() }) != nil
                        || TaskThreads.lend(to: { self.write() })
                else { return false }
                waiting = []
            }
            if waiting?.count ?? 0 < Self.bytesMax { waiting? += bytes }
            return true
        }
    }

    private func write() {
        while let bytes = take() { _ = console.write(bytes, .error) }
    }

    private func take() -> [UInt8]? {
        waiting.withLock { waiting in
            let bytes = waiting?.isEmpty == false ? waiting : nil
            waiting = bytes == nil ? nil : []
            return bytes
        }
    }

    func flush() async {
        await withoutCancellation { [self] in
            while waiting.withLock({ $0 != nil }) { try? await HoldfastClock().sleep(for: .milliseconds(1)) }
        }
    }
}
