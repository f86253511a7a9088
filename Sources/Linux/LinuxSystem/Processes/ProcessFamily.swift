internal import CLinux
internal import Glibc

/// A child of this process, and the processes that it has started, except daemons: those begin a session of their own.
/// What `su -c` or `sudo` runs in a new session is no daemon.
public struct ProcessFamily: Sendable {
    private enum Extent {
        /// The child's group, and those that its descendants had made when a signal was sent. `timeout` makes one.
        case groups(Set<Int32>, child: Int32)
        /// Descendants of this process, except through the children that it had before.
        case descendants(except: Set<Int32>)
    }

    private var extent: Extent
    /// Those that `su` and its like have begun. They stay known when `su` has ended.
    private var sessions: Set<Int32> = [getsid(0)]
    /// Checked first, which saves reading all of /proc.
    private var lastSeen: (pid: Int32, group: Int32)?

    /// For a child that was started with `ownGroup`.
    public init(ofLeader pid: Int32) { extent = .groups([pid], child: pid) }

    private init(_ extent: Extent) { self.extent = extent }

    /// For the next child, which stays in the group of this process. This process adopts orphans from now on, and its later children count too.
    public static func ofNextChild() throws(SystemError) -> ProcessFamily {
        _ = try Syscall.perform("prctl") { clinux_adopt_orphans() }
        return ProcessFamily(.descendants(except: Set(allProcesses().filter { $1.parent == ThisProcess.id }.keys)))
    }

    /// - Parameters:
    ///   - sparingOwnGroup: for a signal that the group of this process has got already.
    ///   - supervisor: the name of a program that passes the signal to its children itself, in its own order.
    public mutating func send(
        _ signal: Signal, sparingOwnGroup: Bool = false, leavingChildrenTo supervisor: String? = nil
    ) {
        switch extent {
        case .groups(var groups, let child):
            let found = groups.contains(child) ? Self.descendants(of: child) : [:]
            let direct = found.filter { !Self.isBelow(supervisor, $0.key, in: found) }
            let spared = Set(found.values.map(\.group)).subtracting(direct.values.map(\.group))
            groups.formUnion(found.values.map(\.group).filter { $0 != getpgrp() })
            extent = .groups(groups, child: child)
            for group in groups.subtracting(spared) { _ = clinux_kill(-group, signal.rawValue) }
        case .descendants:
            let found = running()
            for (pid, process) in found where !sparingOwnGroup || process.group != getpgrp() {
                if !Self.isBelow(supervisor, pid, in: found) { _ = clinux_kill(pid, signal.rawValue) }
            }
        }
    }

    private static func isBelow(_ name: String?, _ pid: Int32, in processes: [Int32: ProcessStatistics]) -> Bool {
        name != nil && lineage(of: pid, in: processes).dropFirst().contains { processes[$0]?.name == name }
    }

    /// The process and its ancestors.
    private static func lineage(of pid: Int32, in processes: [Int32: ProcessStatistics]) -> some Sequence<Int32> {
        sequence(first: pid) { processes[$0]?.parent }.prefix(processes.count + 1)
    }

    /// Adds groups that were found in another way, to a family of a child with `ownGroup`.
    public mutating func add(groups: Set<Int32>) {
        if case .groups(let known, let child) = extent { extent = .groups(known.union(groups), child: child) }
    }

    /// Whether one of the processes runs. Zombies do not count, because a container may have no process that reaps them.
    public mutating func isRunning() -> Bool {
        if case .groups(let groups, let child) = extent {
            // The ID of a group that has ended may be reused.
            let left = groups.filter { clinux_kill(-$0, 0) == 0 || Errno.current != .noSuchProcess }
            extent = .groups(left, child: child)
            if left.isEmpty { return false }
        }
        if let lastSeen, let now = try? ProcessStatistics(pid: lastSeen.pid), now.isRunning, now.group == lastSeen.group
        {
            return true
        }
        // Twice, because a process may start another and end while /proc is read.
        lastSeen = (running().first ?? running().first).map { ($0.key, $0.value.group) }
        return lastSeen != nil
    }

    private mutating func running() -> [Int32: ProcessStatistics] {
        let (all, own) = (Self.allProcesses(), ThisProcess.id)
        switch extent {
        case .groups(let groups, _): return all.filter { $1.isRunning && groups.contains($1.group) }
        case .descendants(let earlier):
            let found = all.filter { pid, process in
                let child = Self.lineage(of: pid, in: all).first { all[$0]?.parent == own }
                return process.isRunning && child.map { !earlier.contains($0) } == true
            }
            // Parents first.
            for process in found.values.sorted(by: { $0.startedAt < $1.startedAt }) {
                guard let parent = found[process.parent], sessions.contains(parent.session) else { continue }
                if parent.isSessionWrapper { sessions.insert(process.session) }
            }
            return found.filter { [sessions] in sessions.contains($1.session) }
        }
    }

    /// The child and its descendants, by their process IDs.
    ///
    /// Follows /proc/PID/task/TID/children (proc(5)): to read all processes for each of hundreds of programs would delay their signals.
    public static func descendants(of child: Int32) -> [Int32: ProcessStatistics] {
        var (found, next) = ([Int32: ProcessStatistics](), [child])
        while let pid = next.popLast() {
            guard found[pid] == nil, let process = try? ProcessStatistics(pid: pid) else { continue }
            let parent = found[process.parent]
            guard process.session == parent?.session ?? getsid(0) || parent?.isSessionWrapper == true else { continue }
            found[pid] = process
            for task in (try? Directory.open("/proc/\(pid)/task").items()) ?? [] {
                let list =
                    (try? File.open("/proc/\(pid)/task/\(task.name)/children", .read).readAll(bytesMax: 1 << 20)) ?? []
                next += String(decoding: list, as: UTF8.self).split(separator: " ").compactMap { Int32($0) }
            }
        }
        return found
    }

    private static func allProcesses() -> [Int32: ProcessStatistics] {
        var all: [Int32: ProcessStatistics] = [:]
        for item in (try? Directory.open("/proc").items()) ?? [] {
            if let pid = Int32(item.name) { all[pid] = try? ProcessStatistics(pid: pid) }
        }
        return all
    }
}

extension ProcessStatistics {
    fileprivate var isSessionWrapper: Bool { clinux_is_session_wrapper(name) != 0 }
}
