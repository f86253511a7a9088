internal import CLinux
internal import Glibc

/// A child of this process, and the processes that it has started, except daemons: those begin a session of their own.
public struct ProcessFamily: Sendable {
    private enum Extent {
        /// The child's group, and those that its descendants had made when a signal was sent. `timeout` makes one.
        case groups(Set<Int32>, child: Int32)
        /// Descendants of this process, except through the children that it had before.
        case descendants(except: Set<Int32>)
    }

    private var extent: Extent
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

    /// - Parameter sparingOwnGroup: for a signal that the group of this process has got already.
    public mutating func send(_ signal: Signal, sparingOwnGroup: Bool = false) {
        switch extent {
        case .groups(var groups, let child):
            if groups.contains(child) { groups.formUnion(Self.groupsOfDescendants(of: child)) }
            extent = .groups(groups, child: child)
            for group in groups { _ = clinux_kill(-group, signal.rawValue) }
        case .descendants:
            for (pid, group) in running() where !sparingOwnGroup || group != getpgrp() {
                _ = clinux_kill(pid, signal.rawValue)
            }
        }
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
        lastSeen = running().first ?? running().first
        return lastSeen != nil
    }

    private func running() -> [(pid: Int32, group: Int32)] {
        let (all, own) = (Self.allProcesses(), ThisProcess.id)
        return all.filter { pid, process in
            guard process.isRunning else { return false }
            switch extent {
            case .groups(let groups, _): return groups.contains(process.group)
            case .descendants(let earlier):
                guard process.session == all[own]?.session else { return false }
                let ancestors = sequence(first: pid) { all[$0]?.parent }.prefix(all.count)
                return ancestors.first { all[$0]?.parent == own }.map { !earlier.contains($0) } ?? false
            }
        }.map { ($0.key, $0.value.group) }
    }

    private static func groupsOfDescendants(of child: Int32) -> Set<Int32> {
        Set(descendants(of: child).values.map(\.group)).subtracting([getpgrp()])
    }

    /// The child and its descendants, by their process IDs.
    ///
    /// Follows /proc/PID/task/TID/children (proc(5)): to read all processes for each of hundreds of programs would delay their signals.
    public static func descendants(of child: Int32) -> [Int32: ProcessStatistics] {
        var (found, next) = ([Int32: ProcessStatistics](), [child])
        while let pid = next.popLast() {
            guard found[pid] == nil, let process = try? ProcessStatistics(pid: pid), process.session == getsid(0)
            else { continue }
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
