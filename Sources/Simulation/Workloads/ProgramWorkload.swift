internal import ChildPrograms
package import Holdfast

/// Runs programs under a lock, as `holdfast lock` and `queue work` do. Some exit with code 0 at SIGTERM, and some ignore it. So do their children.
package final class ProgramWorkload: Workload {
    package static let survivesRecovery = true
    private let host: WorkloadHost
    /// The highest token with which a program was started.
    private let latest = Guarded<Int64>(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            try await worker.runShift(upTo: .seconds(30)) { [self] in
                try await worker.withSession { [self] session in
                    try await session.withLock("program") { try await run(with: $0.token, in: session, worker) }
                }
            }
        }
    }

    private func run(with token: FencingToken, in session: Session, _ worker: Worker) async throws {
        let supervisor = Supervisor(session, grace: worker.draw(below: 2) == 0 ? nil : .seconds(4))
        guard supervisor.mayStart else { return }
        latest.change { $0 = max($0, token.number) }
        let (program, pauses) = (SimulatedProgram(worker), host.pausesOfCaller)
        let ending = try await supervisor.supervise(program)
        if ending == .exited(0), !program.hasDoneItsWork {
            host.violate(.goesOn, "a program of \(worker.name) was stopped, and counts as a success")
        }
        if program.hasChildren {
            host.violate(
                .oneHolder, "a child of the program with token \(token.number) runs after the lock is released")
        }
        // A command that is paused cannot stop its program, as the manual says.
        if host.pausesOfCaller == pauses, case let later = latest.value, later > token.number {
            host.violate(.oneHolder, "the program with token \(token.number) ran beside that with \(later)")
        }
        host.log("the program with token \(token.number) has \(ending)")
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        try await client.lockStatus("program").holders.isEmpty ? nil : (.goesOn, "a program still has its lock")
    }
}
