internal import ChildPrograms
internal import Holdfast

/// Stands in for a child process, which a simulation does not have. It may have started another that outlives it.
final class SimulatedProgram: SupervisedProcess {
    private enum Signal { case terminate, kill }

    private let worker: Worker
    private let signals = AsyncStream.makeStream(of: Signal.self)
    private let isDone = Guarded(false)
    /// When its child ends.
    private let childEnd: Guarded<Duration>
    private let childIgnoresTerminate: Bool

    init(_ worker: Worker) {
        (self.worker, childIgnoresTerminate) = (worker, worker.draw(below: 2) == 0)
        childEnd = Guarded(worker.host.now + .seconds(worker.pick([0, 0, 5, 1_000])))
    }

    var hasDoneItsWork: Bool { isDone.value }

    var hasChildren: Bool { worker.host.now < childEnd.value }

    func dismiss() {
        if !childIgnoresTerminate {
            childEnd.change { [end = worker.host.now + .milliseconds(300)] in $0 = min($0, end) }
        }
        signals.continuation.yield(.terminate)
    }

    func kill() {
        childEnd.change { $0 = .zero }
        signals.continuation.yield(.kill)
    }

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
