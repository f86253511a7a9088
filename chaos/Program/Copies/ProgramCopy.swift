internal import ChaosCore
internal import LinuxSystem
internal import LocalCluster

/// One copy of the user's program: its process, and the lines that it prints.
final class ProgramCopy {
    /// Nanoseconds until a copy that has exited is started again.
    private static let restartDelay: UInt64 = 500_000_000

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
    /// Nothing that was not noticed yet has happened before this time.
    private var lastLook: UInt64 = 0
    /// The processes that it had when it last entered a resource, and that may have printed that.
    private var witnesses: [ProcessIdentity] = []

    init(_ number: Int, _ launch: ChildProgram.Launch, origin: UInt64) {
        (self.number, self.launch, self.origin) = (number, launch, origin)
    }

    private var now: UInt64 { Clocks.monotonic() - origin }

    var lastLogLines: [String] { LogTail.lines(of: launch.logPath, linesMax: 10) }

    func start() throws(SystemError) {
        (process, restartAt) = (try UserProcess("c\(number)", launch), nil)
    }

    /// Returns what has happened since the last look.
    ///
    /// - Parameter restarts: whether a copy that has exited is started again.
    func look(restarts: Bool = true) throws(SystemError) -> [ProgramEvent] {
        if restarts, let restartAt, now >= restartAt { try start() }
        guard let process else { return [] }
        let began = now
        let code = try process.poll()
        let hasLostProcess = witnesses.contains { !$0.isAlive }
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
            witnesses = ProcessFamily.descendants(of: process.child.pid).filter {
                $0.value.isRunning && Self.hasWritten($0.key)
            }
            .map { ProcessIdentity(pid: $0.key, startedAt: $0.value.startedAt) }
        }
    }

    /// False for a process such as `sleep`, which has never called write(2). See proc_pid_io(5).
    private static func hasWritten(_ pid: Int32) -> Bool {
        let counts = (try? File.open("/proc/\(pid)/io", .read).readAll(bytesMax: 4_096)) ?? []
        return !counts.contains("\nsyscw: 0\n".utf8)
    }
}
