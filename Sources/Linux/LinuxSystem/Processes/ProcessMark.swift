internal import CLinux
internal import Glibc

/// A variable in the environment of the programs that this process starts. Their descendants inherit it, so it finds those that have
/// lost their parent and changed their group. Processes of other sessions are daemons, and do not count.
public struct ProcessMark: Sendable {
    fileprivate static let prefix = "_HOLDFAST_RUN_"

    public let name: String
    public private(set) var value = ""

    /// The name differs each time, so that the mark of an enclosing command stays.
    public init() { name = "\(Self.prefix)\(getpid())_\(String(SystemRandom.seed(), radix: 16))" }

    /// The mark of one program.
    public func numbered(_ number: Int) -> ProcessMark {
        var mark = self
        mark.value = "\(number)."
        return mark
    }

    fileprivate var text: String { "\(name)=\(value)" }

    /// The processes of all programs.
    func processesByValue(atMost most: Int) -> [String: [Int32]] {
        var found = [Int32](repeating: 0, count: most)
        let count = clinux_marked_processes(getsid(0), "\(name)=", [], 0, &found, Int32(most))
        let prefix = Array("\(name)=".utf8)
        return Dictionary(grouping: found.prefix(Int(count))) { pid in
            let variables = try? File.open("/proc/\(pid)/environ", .read).readAll(bytesMax: 1 << 24)
            let own = variables?.split(separator: 0).first { $0.starts(with: prefix) }
            return String(decoding: own?.dropFirst(prefix.count) ?? [], as: UTF8.self)
        }
    }
}

/// A process that kills programs and what they have started when this process ends in any way, or when this value is destroyed.
///
/// ``KillOnExit`` reaches only one group, but works also if the guard is killed.
public struct ProcessGuard: ~Copyable, Sendable {
    private let pid: Int32
    private let socket: Int32

    public init(of mark: ProcessMark) throws(SystemError) {
        var socket: Int32 = -1
        pid = try Syscall.perform("fork") { clinux_start_guard(mark.text, &socket) }
        self.socket = socket
    }

    /// The processes that supervise this one: its ancestors and the owners of its marks, if they have a guard.
    public static func supervisors(in environment: [String: String]) -> Set<Int32> {
        let ancestors = sequence(first: getppid()) { try? ProcessStatistics(pid: $0).parent }.prefix(1_024)
        let owners = environment.keys.filter { $0.hasPrefix(ProcessMark.prefix) }.compactMap {
            Int32($0.dropFirst(ProcessMark.prefix.count).prefix(while: \.isNumber))
        }
        return Set(owners + ancestors).filter { $0 != getpid() && isStarted(by: $0) }
    }

    static func isStarted(by pid: Int32) -> Bool {
        ProcessTable.children(of: pid).contains { (try? ProcessStatistics(pid: $0).name) == "program-guard" }
    }

    /// The kernel then kills the program only when the guard has ended too. So the guard still finds the program's children by their parent.
    public borrowing func share(_ killOnExit: borrowing KillOnExit) {
        let ends = killOnExit.ends
        _ = clinux_send_to_guard(socket, ends.read, ends.write)
    }

    deinit {
        close(socket)
        while waitpid(pid, nil, 0) < 0, errno == EINTR {}
    }
}
