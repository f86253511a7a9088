internal import CLinux
internal import Glibc

/// Information about this process and this machine.
public enum ThisProcess {
    public static var id: Int32 { clinux_pid() }

    /// False for a command of a script, which shares the group of its shell.
    public static var leadsGroup: Bool { getpgrp() == id }

    /// Whether it is in the foreground of a terminal, wherever its standard streams lead.
    public static var isInForeground: Bool {
        let terminal = open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC)
        guard terminal >= 0 else { return false }
        defer { close(terminal) }
        return tcgetpgrp(terminal) == getpgrp()
    }

    public static var hostName: String {
        var name = [CChar](repeating: 0, count: 256)
        _ = clinux_host_name(&name, name.count - 1)
        return String(decoding: name.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }

    /// The kernel's ID of the calling thread; equals `id` on the main thread.
    public static var threadID: Int32 { clinux_thread_id() }

    /// The number of processors that this process may use.
    public static var processorCount: Int { Int(clinux_processor_count()) }

    /// The absolute path of its program; nil without `/proc`.
    public static var programPath: String? {
        guard let resolved = realpath("/proc/self/exe", nil) else { return nil }
        defer { free(resolved) }
        return String(cString: resolved)
    }

    /// The size of a memory page.
    public static var pageBytes: Int { Int(clinux_page_size()) }

    /// Replaces this process with another program (execv(3)). The process ID, the parent and the setting of ``endWithParent(pid:)`` stay.
    ///
    /// - Parameter arguments: without the program's own name.
    public static func become(_ path: String, _ arguments: [String]) throws(SystemError) -> Never {
        var pointers = ([path] + arguments).map { strdup($0) }
        pointers.append(nil)
        defer { for pointer in pointers { free(pointer) } }
        _ = try Syscall.perform("execv", on: path) { clinux_become(path, pointers) }
        // `execv` returns only if it fails.
        throw SystemError(.inputOutput, call: "execv", subject: path)
    }

    /// Makes the kernel kill this process when its parent ends. Returns false if the parent has already ended.
    ///
    /// The kernel watches the parent's *thread*: start such children from a thread that outlives them.
    public static func endWithParent(pid parent: Int32) -> Bool {
        clinux_signal_on_parent_death(Signal.kill.rawValue) == 0 && clinux_parent_pid() == parent
    }

    /// Raises the limit on open descriptors, at most as far as is possible without privileges, and returns it.
    public static func raiseDescriptorLimit(to wanted: UInt64 = .max) throws(SystemError) -> UInt64 {
        var soft: UInt64 = 0
        var hard: UInt64 = 0
        _ = try Syscall.perform("getrlimit") { clinux_descriptor_limit(&soft, &hard) }
        let limit = min(hard, wanted)
        guard soft < limit else { return soft }
        _ = try Syscall.perform("setrlimit") { clinux_set_descriptor_limit(limit) }
        return limit
    }
}
