internal import ChaosCore
internal import Guards
internal import LinuxSystem
internal import LocalCluster

/// One copy of the user's program: its process, and the lines that it prints.
final class ProgramCopy {
    /// Nanoseconds until a copy that has exited is started again.
    private static let restartDelay: UInt64 = 500_000_000
    private static let countInterval: UInt64 = 100_000_000

    let number: Int
    private let launch: ChildProgram.Launch
    private let origin: UInt64
    private(set) var process: UserProcess?
    /// The resources that it has entered and not left.
    private(set) var inside: Set<String> = []
    private(set) var hasPrintedInvalidEnter = false
    /// When to start it again; nil while it runs, or is to stay down.
    private var restartAt: UInt64?
    /// The start of a line that is not complete.
    private var partial: [UInt8] = []
    /// The time of the last poll. Every event that has not been noticed yet happened after it.
    private var lastLook: UInt64 = 0
    /// The copy's processes when it last entered a resource, any of which may have printed the `enter` line.
    private var witnesses: [ProcessIdentity] = []
    /// How many bytes each process had written before the lines that have not been read yet, and when to count them again.
    private var written: (bytes: [ProcessIdentity: Int], nextCount: UInt64) = ([:], 0)

    init(_ number: Int, _ launch: ChildProgram.Launch, origin: UInt64) {
        (self.number, self.launch, self.origin) = (number, launch, origin)
    }

    private var now: UInt64 { Clocks.monotonic() - origin }

    var lastLogLines: [String] { LogTail.lines(of: launch.logPath, linesMax: 10) }

    func start() throws(SystemError) {
        (process, restartAt) = (try UserProcess(launch), nil)
    }

    /// Returns what has happened since the last look.
    ///
    /// - Parameter restarts: whether a copy that has exited is started again.
    func look(restarts: Bool = true) throws(SystemError) -> [ProgramEvent] {
        if restarts, let restartAt, now >= restartAt { try start() }
        guard let process else { return [] }
        let began = now
        let code = process.poll()
        let hasLostProcess = witnesses.contains { !$0.isAlive }
        let counts = began >= written.nextCount ? Self.bytesWritten(by: process) : nil
        let (bytes, isAll) = try process.read()
        var lines = (partial + bytes).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        partial = Array(lines.removeLast().prefix(ProgramEvent.lineBytesMax + 1))
        var kinds = lines.compactMap { ProgramEvent.Kind(printed: $0) }
        if lines.contains(where: { $0.starts(with: "enter ".utf8) && ProgramEvent.Kind(printed: $0) == nil }) {
            hasPrintedInvalidEnter = true
        }
        if hasLostProcess {
            kinds.insert(.processEnded, at: 0)
            witnesses = []
        }
        track(kinds, process)
        if let counts, isAll, partial.isEmpty { written = (counts, began + Self.countInterval) }
        if let code {
            kinds.append(.ended(code: restarts ? code : nil))
            (self.process, inside, witnesses, partial, restartAt) = (nil, [], [], [], now + Self.restartDelay)
        }
        let (earliest, latest) = (lastLook, now)
        if isAll { lastLook = began }
        return kinds.map { ProgramEvent(copy: number, from: earliest, to: latest, $0) }
    }

    /// Kills it, and returns its last events. It stays down until ``start()``.
    func kill() throws(SystemError) -> [ProgramEvent] {
        process?.kill()
        defer { restartAt = nil }
        return try look(restarts: false)
    }

    private func track(_ kinds: [ProgramEvent.Kind], _ process: UserProcess) {
        var hasEntered = false
        for kind in kinds {
            if case .exited(let resource) = kind { inside.remove(resource) }
            guard case .entered(let resource, _) = kind else { continue }
            inside.insert(resource)
            hasEntered = true
        }
        if inside.isEmpty {
            witnesses = []
        } else if hasEntered {
            // Only a process that has written something lately can have printed the line.
            witnesses = Self.bytesWritten(by: process)
                .filter { $0.value == .max || $0.value - (written.bytes[$0.key] ?? 0) >= "enter r\n".utf8.count }.map(
                    \.key)
        }
    }

    /// See proc_pid_io(5). A process whose count cannot be read may have written anything.
    private static func bytesWritten(by process: UserProcess) -> [ProcessIdentity: Int] {
        var counts: [ProcessIdentity: Int] = [:]
        for pid in process.program.family {
            guard let statistics = try? ProcessStatistics(pid: pid), statistics.isRunning else { continue }
            let bytes = (try? File.open("/proc/\(pid)/io", .read).readAll(bytesMax: 4_096)) ?? []
            let words = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
            let count = words.drop { $0 != "wchar:" }.dropFirst().first.flatMap { Int($0) }
            counts[ProcessIdentity(pid: pid, startedAt: statistics.startedAt)] = count ?? .max
        }
        return counts
    }
}
