internal import CLinux
internal import Glibc
internal import Synchronization

/// The running processes of this session, and of the sessions that their children have begun.
struct ProcessTable: Sendable {
    /// A larger table is used again for a while: to read it for each of hundreds of programs would delay their signals.
    private static let freshCountMax = 32
    private static let reuseNanosecondsMax: UInt64 = 1_000_000_000
    private static let last = Mutex<ProcessTable?>(nil)

    /// When the reading began, by the monotonic clock.
    let time = Clocks.monotonic()
    private(set) var processes: [Int32: ProcessStatistics] = [:]
    /// Process IDs by the parent, by the group, by a session other than this one, and by the value of the mark.
    private(set) var children: [Int32: [Int32]] = [:]
    private(set) var groups: [Int32: [Int32]] = [:]
    private(set) var otherSessions: [Int32: [Int32]] = [:]
    private(set) var marked: [String: [Int32]] = [:]
    private let markName: String?
    private var expiry: UInt64 = 0

    static func current(with mark: ProcessMark?) -> ProcessTable {
        last.withLock { last in
            if let last, last.markName == mark?.name, Clocks.monotonic() < last.expiry { return last }
            let table = ProcessTable(mark, sessions: Set(last.map { Array($0.otherSessions.keys) } ?? []))
            last = table
            return table
        }
    }

    /// - Parameter sessions: those found earlier, whose parents may have ended.
    private init(_ mark: ProcessMark?, sessions: Set<Int32>) {
        markName = mark?.name
        let own = getsid(0)
        let pids = ((try? Directory.open("/proc").items()) ?? []).compactMap { Int32($0.name) }
        var bySession = Dictionary(grouping: pids) { getsid($0) }
        // A program may begin a session itself.
        var next = Array(sessions) + [own] + Self.children(of: ThisProcess.id).map { getsid($0) }.filter { $0 > 0 }
        while let session = next.popLast() {
            for pid in bySession.removeValue(forKey: session) ?? [] {
                // Zombies do not count, because a container may have no process that reaps them.
                guard let process = try? ProcessStatistics(pid: pid), process.isRunning else { continue }
                processes[pid] = process
                children[process.parent, default: []].append(pid)
                groups[process.group, default: []].append(pid)
                if process.session != own { otherSessions[process.session, default: []].append(pid) }
                next += Self.children(of: pid).map { getsid($0) }.filter { $0 > 0 }
            }
        }
        marked = mark?.processesByValue(atMost: processes.count + 1) ?? [:]
        let end = Clocks.monotonic()
        if processes.count > Self.freshCountMax { expiry = end + min(4 * (end - time), Self.reuseNanosecondsMax) }
    }

    /// Follows /proc/PID/task/TID/children (proc(5)).
    static func children(of pid: Int32) -> [Int32] {
        ((try? Directory.open("/proc/\(pid)/task").items()) ?? []).flatMap { task in
            let list = try? File.open("/proc/\(pid)/task/\(task.name)/children", .read).readAll(bytesMax: 1 << 20)
            return String(decoding: list ?? [], as: UTF8.self).split(separator: " ").compactMap { Int32($0) }
        }
    }

    /// These processes, their descendants except daemons, and the others in their groups and sessions, except those of this process.
    func family(of roots: [Int32]) -> [Int32: ProcessStatistics] {
        var (found, next) = ([Int32: ProcessStatistics](), roots)
        var (seenGroups, seenSessions): (Set<Int32>, Set<Int32>) = ([getpgrp()], [])
        while let pid = next.popLast() {
            guard found[pid] == nil, let process = processes[pid] else { continue }
            found[pid] = process
            next += children[pid]?.filter { processes[$0].map(process.keeps) == true } ?? []
            if seenGroups.insert(process.group).inserted { next += groups[process.group] ?? [] }
            if seenSessions.insert(process.session).inserted { next += otherSessions[process.session] ?? [] }
        }
        return found
    }
}

extension ProcessStatistics {
    /// Whether its child is no daemon.
    func keeps(_ child: ProcessStatistics) -> Bool {
        child.session == session || clinux_keeps_other_session(name, child.name, child.isFork ? 1 : 0) != 0
    }
}
