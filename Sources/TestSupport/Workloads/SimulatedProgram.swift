internal import Holdfast
internal import Supervision

/// Stands in for a child process, which a simulation does not have.
final class SimulatedProgram: SupervisedProcess {
    private enum Signal { case terminate, kill }

    private let worker: Worker
    private let signals = AsyncStream.makeStream(of: Signal.self)
    private let isDone = Guarded(false)

    init(_ worker: Worker) { self.worker = worker }

    var hasDoneItsWork: Bool { isDone.value }

    func dismiss() { signals.continuation.yield(.terminate) }

    func kill() { signals.continuation.yield(.kill) }

    func exitCode() async -> Int32 {
        let ignoresTerminate = worker.draw(below: 2) == 0
        return await withoutCancellation { [self] in
            await withTaskGroup(of: Int32.self) { race in
                race.addTask {
                    guard (try? await self.worker.pause(upTo: .seconds(10))) != nil else { return 0 }
                    self.isDone.change { $0 = true }
                    return 0
                }
                race.addTask {
                    for await signal in self.signals.stream where signal == .kill || !ignoresTerminate {
                        return signal == .kill ? 137 : 0
                    }
                    return 0
                }
                defer { race.cancelAll() }
                return await race.next() ?? 0
            }
        }
    }
}
