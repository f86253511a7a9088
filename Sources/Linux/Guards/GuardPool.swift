internal import CGuards
internal import Glibc
package import LinuxSystem
internal import Synchronization

/// The guards of this process. One thread receives the reports of all of them.
package final class GuardPool: Sendable {
    package static let shared = GuardPool()

    /// The maximum number of idle guards. Further ones exit when their program's family has ended.
    private static let idleMax = 16
    /// The pause between two attempts to kill the family of a guard that was killed.
    private static let killIntervalMilliseconds: Int32 = 10

    private struct Run {
        let program: GuardedProgram
        let parent: Guard
        /// False for a guard that shared this process's group: it has left the session since.
        let isReusable: Bool
    }

    private struct Guards {
        var idle: [Guard] = []
        /// The guards that are exiting, until they are reaped.
        var leaving: Set<Int32> = []
        /// The running programs, by the sockets of their guards.
        var runs: [Int32: Run] = [:]
    }

    private struct Children {
        /// The children that no program has started: guards, witnesses, and the children that this process had at its
        /// start.
        var own: Set<Int32> = []
        var reports: Reports?
    }

    /// Any thread may add a socket while another waits.
    private final class Reports: @unchecked Sendable {
        let poll: EventPoll

        init() throws(SystemError) { poll = try EventPoll(eventsMax: 64) }
    }

    private let adoptsOrphans = Atomic(false)
    private let guards = Mutex(Guards())
    /// Children start and are reaped under this lock, so their list is complete and known while it is held.
    private let children = Mutex(Children())

    // MARK: Orphans

    /// Makes this process a subreaper, so that it can kill the family of a guard that is killed.
    ///
    /// Only for a process that starts no other children. It must call ``reapChildren()`` at each SIGCHLD.
    package func adoptOrphans() throws(SystemError) {
        _ = try Syscall.perform("prctl") { cguards_adopt_orphans() }
        children.withLock { $0.own.formUnion(ProcessTree.children(of: getpid())) }
        adoptsOrphans.store(true, ordering: .releasing)
    }

    package func reapChildren() {
        children.withLock { children in
            while case let pid = waitpid(-1, nil, WNOHANG), pid > 0 {
                children.own.remove(pid)
                guards.withLock { _ = $0.leaving.remove(pid) }
            }
        }
    }

    /// `start` returns the ID of a child that belongs to no program.
    func addChild(_ start: () throws(SystemError) -> Int32) throws(SystemError) -> Int32 {
        try children.withLock { children throws(SystemError) in
            let pid = try start()
            children.own.insert(pid)
            return pid
        }
    }

    /// Waits for a child that is exiting.
    func removeChild(_ pid: Int32) {
        children.withLock { if $0.own.remove(pid) != nil { Guard.reap(pid) } }
    }

    /// Kills the orphans that this process has adopted. Returns false if there are none. One that has ended counts
    /// until it is reaped, because its children may have been missed.
    private func killOrphans() -> Bool {
        children.withLock { children in
            guard adoptsOrphans.load(ordering: .acquiring) else { return false }
            let orphans = ProcessTree.children(of: getpid()).filter { !children.own.contains($0) }
            for pid in orphans + orphans.flatMap(ProcessTree.descendants) { kill(pid, SIGKILL) }
            return !orphans.isEmpty
        }
    }

    // MARK: Guards

    /// Passes a guard without a family to `send`, and returns it.
    func useGuard(sharingGroup: Bool, _ send: (Guard) throws(SystemError) -> Void) throws(SystemError) -> Guard {
        while true {
            // Only a new guard is in the group of this process.
            let idle = sharingGroup ? nil : guards.withLock { $0.idle.popLast() }
            let chosen = if let idle { idle } else { try makeGuard(sharingGroup: sharingGroup) }
            do {
                try send(chosen)
                return chosen
            } catch {
                dismiss(chosen)
                // An idle guard may have been killed, so try the next one.
                if idle == nil { throw error }
            }
        }
    }

    private func makeGuard(sharingGroup: Bool) throws(SystemError) -> Guard {
        try children.withLock { children throws(SystemError) in
            if children.reports == nil {
                let reports = try Reports()
                try DetachedThread.start(name: "holdfast-guards") { self.receive(reports) }
                children.reports = reports
            }
            let original = sharingGroup ? nil : guards.withLock { $0.runs.values.first(where: \.isReusable)?.parent }
            let made =
                if let original, let copy = try? Guard(copying: original) { copy } else { try Guard(copying: nil) }
            children.own.insert(made.pid)
            return made
        }
    }

    /// Makes an idle guard exit.
    func dismiss(_ idle: Guard) {
        idle.dismiss()
        removeChild(idle.pid)
    }

    /// Ends the guards that have no program. Otherwise they outlive this process for a moment, and a container may have nothing that reaps them.
    package func dismissIdleGuards() {
        for idle in guards.withLock({ exchange(&$0.idle, with: []) }) { dismiss(idle) }
        for pid in guards.withLock({ exchange(&$0.leaving, with: []) }) { removeChild(pid) }
    }

    // MARK: Reports

    func follow(_ program: GuardedProgram, under parent: Guard, isReusable: Bool) throws(SystemError) {
        guards.withLock { $0.runs[parent.socket] = Run(program: program, parent: parent, isReusable: isReusable) }
        do throws(SystemError) {
            try children.withLock { $0.reports }?.poll.add(parent.socket, .readable, data: UInt64(parent.socket))
        } catch {
            // The guard kills the program when its socket is closed.
            guards.withLock { $0.runs[parent.socket] = nil }
            throw error
        }
    }

    private func receive(_ reports: Reports) {
        // Programs whose guards were killed.
        var unguarded: [GuardedProgram] = []
        while true {
            let count = try? reports.poll.wait(milliseconds: unguarded.isEmpty ? -1 : Self.killIntervalMilliseconds)
            for position in 0..<(count ?? 0) {
                let socket = Int32(reports.poll.event(position).data)
                guard let run = guards.withLock({ $0.runs[socket] }) else { continue }
                let report = run.parent.receive()
                if report.map({ $0.has(CGUARDS_EMPTY | CGUARDS_RELEASED) }) ?? true {
                    reports.poll.remove(socket)
                    guards.withLock { $0.runs[socket] = nil }
                }
                if let report {
                    finish(run, after: report)
                } else {
                    // Wait for the guard's exit: the kernel closes its socket before it reparents its children.
                    removeChild(run.parent.pid)
                    unguarded.append(run.program)
                }
            }
            guard !unguarded.isEmpty, !killOrphans() else { continue }
            for program in exchange(&unguarded, with: []) { program.record(nil) }
        }
    }

    private func finish(_ run: Run, after report: cguards_report) {
        guard report.has(CGUARDS_EMPTY) else { return run.program.record(report) }
        guard run.isReusable, guards.withLock({ $0.idle.count < Self.idleMax }) else {
            if adoptsOrphans.load(ordering: .acquiring) {
                // The reports of the other guards do not wait for its exit.
                guards.withLock { _ = $0.leaving.insert(run.parent.pid) }
                run.parent.dismiss()
            } else {
                dismiss(run.parent)
            }
            return run.program.record(report)
        }
        // In one step: no signal for this program may reach the next one, and the caller's next program finds the guard.
        guards.withLock { guards in
            run.program.record(report)
            guards.idle.append(run.parent)
        }
    }
}
