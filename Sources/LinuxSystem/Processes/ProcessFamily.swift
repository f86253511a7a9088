internal import CLinux

/// A child of this process, and the processes that it has started in its process group.
public struct ProcessFamily: Sendable {
    private enum Extent {
        case group(Int32)
        /// Descendants of this process in its own group, except through the children that it had before.
        case descendants(except: Set<Int32>)
    }

    private let extent: Extent
    /// Checked first, which saves reading all of /proc.
    private var lastSeen: (pid: Int32, group: Int32)?

    /// For a child that was started with `ownGroup`.
    public init(ofLeader pid: Int32) { extent = .group(pid) }

    private init(_ extent: Extent) { self.extent = extent }

    /// For the next child, which stays in the group of this process. This process adopts orphans from now on, and must start no other child.
    public static func ofNextChild() throws(SystemError) -> ProcessFamily {
        _ = try Syscall.perform("prctl") { clinux_adopt_orphans() }
        return ProcessFamily(.descendants(except: Set(allProcesses().filter { $1.parent == ThisProcess.id }.keys)))
    }

    public func send(_ signal: Signal) {
        switch extent {
        case .group(let leader): _ = clinux_kill(-leader, signal.rawValue)
        case .descendants: for (pid, _) in running() { _ = clinux_kill(pid, signal.rawValue) }
        }
    }

    /// Whether one of the processes runs. Zombies do not count, because a container may have no process that reaps them.
    public mutating func isRunning() -> Bool {
        if case .group(let leader) = extent, clinux_kill(-leader, 0) != 0, Errno.current == .noSuchProcess {
            return false
        }
        if let lastSeen, let now = try? ProcessStatistics(pid: lastSeen.pid), now.isRunning, now.group == lastSeen.group
        {
            return true
        }
        // Twice, because a process may start another and end while /proc is read.
        lastSeen = running().first ?? running().first
        return lastSeen != nil
    }

    private func running() -> [(pid: Int32, group: Int32)] {
        let (all, own) = (Self.allProcesses(), ThisProcess.id)
        return all.filter { pid, process in
            guard process.isRunning else { return false }
            switch extent {
            case .group(let leader): return process.group == leader
            case .descendants(let earlier):
                guard process.group == all[own]?.group else { return false }
                let ancestors = sequence(first: pid) { all[$0]?.parent }.prefix(all.count)
                return ancestors.first { all[$0]?.parent == own }.map { !earlier.contains($0) } ?? false
            }
        }.map { ($0.key, $0.value.group) }
    }

    private static func allProcesses() -> [Int32: ProcessStatistics] {
        var all: [Int32: ProcessStatistics] = [:]
        for item in (try? Directory.open("/proc").items()) ?? [] {
            if let pid = Int32(item.name) { all[pid] = try? ProcessStatistics(pid: pid) }
        }
        return all
    }
}
