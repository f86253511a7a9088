internal import CLinux
internal import Glibc

/// A child of this process, and the processes that it has started, except daemons: those begin a session of their own.
/// What `su -c` or `sudo` runs in a new session is no daemon, and neither is a forked worker whose parent still runs.
///
/// They are found anew for each signal: by their parents, their groups, the ``ProcessMark``, and because they were found before.
public struct ProcessFamily: Sendable {
    private let mark: ProcessMark?
    /// That of the child, until it is empty: its ID may be reused then.
    private var group: Int32?
    /// Whether every orphan that this process gets is one of the child's.
    private var ownsOrphans = false
    /// With the times of their starts, which tell them from later processes with their IDs.
    private var known: [Int32: UInt64] = [:]
    /// The tables in a row in which ``isRunning()`` has found nothing, and from when on another one counts.
    private var emptyTables: (count: Int, since: UInt64)?

    /// The groups of its processes in other sessions, as last found. A ``ProcessGuard`` finds them only while their `su` runs.
    public private(set) var groupsOfOtherSessions: Set<Int32> = []

    /// For a child that was started with `ownGroup`.
    public init(ofLeader pid: Int32, mark: ProcessMark? = nil) { (self.mark, group) = (mark, pid) }

    /// For a child in the group of this process, which has not been reaped.
    ///
    /// - Parameter ownsOrphans: the result of ``adoptOrphans()`` before its start.
    public init(of pid: Int32, mark: ProcessMark, ownsOrphans: Bool) {
        (self.mark, self.ownsOrphans) = (mark, ownsOrphans)
        known[pid] = try? ProcessStatistics(pid: pid).startedAt
    }

    /// Makes this process the parent of later orphans, unless it has children in its session whose orphans would come too.
    public static func adoptOrphans() -> Bool {
        ProcessTable.children(of: ThisProcess.id).allSatisfy { getsid($0) != getsid(0) } && clinux_adopt_orphans() == 0
    }

    /// - Parameters:
    ///   - sparingOwnGroup: for a signal that the group of this process has got already.
    ///   - sparingSupervised: leaves the children of a process with a ``ProcessGuard`` to that process, which passes the signal on.
    public mutating func send(
        _ signal: Signal, sparingOwnGroup: Bool = false, sparingSupervised: Bool = false
    ) {
        let found = processes(in: .current(with: mark))
        let supervisors = Set(found.keys.filter { sparingSupervised && ProcessGuard.isStarted(by: $0) })
        let ancestors = found.mapValues { process in
            Array(sequence(first: process.parent) { found[$0]?.parent }.prefix(found.count + 1))
        }
        let descendants = found.filter { !supervisors.isDisjoint(with: ancestors[$0.key] ?? []) }
        // The orphans of a supervisor's programs are still in their groups.
        let groups = Set(descendants.values.map(\.group)).subtracting(supervisors.compactMap { found[$0]?.group })
        let left = found.filter { descendants[$0.key] != nil || groups.contains($0.value.group) }
        let shared = Set(left.values.map(\.group) + [getpgrp()])
        // A signal to a group also reaches the processes that have just been started.
        var sent = Set([group].compactMap { $0 }).subtracting(shared)
        for group in sent { _ = clinux_kill(-group, signal.rawValue) }
        // Parents first: a shell that sees its child end before it gets the signal runs its next command.
        for (pid, process) in found.sorted(by: { ancestors[$0.key]?.count ?? 0 < ancestors[$1.key]?.count ?? 0 }) {
            guard left[pid] == nil, !sparingOwnGroup || process.group != getpgrp() else { continue }
            if shared.contains(process.group) || process.group <= 1 {
                _ = clinux_kill(pid, signal.rawValue)
            } else if sent.insert(process.group).inserted {
                _ = clinux_kill(-process.group, signal.rawValue)
            }
        }
    }

    /// Whether the last search has found this process.
    public func contains(_ pid: Int32) -> Bool { known[pid] != nil }

    /// Whether one of the processes runs. Beside many other processes it may say so for a moment longer.
    public mutating func isRunning() -> Bool {
        forgetEmptyGroup()
        var isFound = known.contains { Self.process($0.key, startedAt: $0.value) != nil }
        var (count, since) = emptyTables ?? (0, Clocks.monotonic())
        // Two, because a process may start another and end while /proc is read.
        while !isFound, count < 2 {
            let table = ProcessTable.current(with: mark)
            guard table.time >= since else { break }
            isFound = !processes(in: table).isEmpty
            (count, since) = (count + 1, table.time + 1)
        }
        emptyTables = isFound ? nil : (count, since)
        return isFound || count < 2
    }

    private static func process(_ pid: Int32, startedAt: UInt64) -> ProcessStatistics? {
        (try? ProcessStatistics(pid: pid)).flatMap {
            $0.isRunning && $0.startedAt == startedAt && $0.session == getsid(0) ? $0 : nil
        }
    }

    private mutating func forgetEmptyGroup() {
        if let group, clinux_kill(-group, 0) != 0, Errno.current == .noSuchProcess { self.group = nil }
    }

    private mutating func processes(in table: ProcessTable) -> [Int32: ProcessStatistics] {
        forgetEmptyGroup()
        var roots = known.filter { table.processes[$0.key]?.startedAt == $0.value }.map(\.key)
        roots += group.flatMap { table.groups[$0] } ?? []
        roots += mark.flatMap { table.marked[$0.value] } ?? []
        if ownsOrphans {
            // Health checks have groups and marks of their own.
            let others = Set(table.marked.values.joined())
            roots += (table.children[ThisProcess.id] ?? []).filter {
                !others.contains($0) && table.processes[$0]?.session == getsid(0)
            }
        }
        var found = table.family(of: roots)
        // The table may be older than the child.
        for (pid, start) in known where found[pid] == nil { found[pid] = Self.process(pid, startedAt: start) }
        known = found.mapValues(\.startedAt)
        groupsOfOtherSessions = Set(found.values.filter { $0.session != getsid(0) && $0.group > 1 }.map(\.group))
        return found
    }

    /// The child and its descendants, by their process IDs.
    public static func descendants(of child: Int32) -> [Int32: ProcessStatistics] {
        var (found, next) = ([Int32: ProcessStatistics](), [child])
        while let pid = next.popLast() {
            guard found[pid] == nil, let process = try? ProcessStatistics(pid: pid),
                found[process.parent]?.keeps(process) ?? (process.session == getsid(0))
            else { continue }
            found[pid] = process
            next += ProcessTable.children(of: pid)
        }
        return found
    }
}
