internal import CGuards
internal import Glibc
internal import LinuxSystem

/// The kernel's record of parents and children.
package enum ProcessTree {
    /// False without the `/proc` of this PID namespace, or if the kernel lacks `CONFIG_PROC_CHILDREN`. No guard starts then.
    package static var isReadable: Bool { cguards_can_list() == 1 }

    /// The commands above this process: the parents of the guards among its ancestors.
    package static var supervisors: Set<Int32> {
        let ancestors = Array(sequence(first: getppid()) { try? ProcessStatistics(pid: $0).parent }.prefix(1_024))
        return Set(zip(ancestors, ancestors.dropFirst()).filter { cguards_is_guard($0.0) == 1 }.map(\.1))
    }

    static func children(of pid: Int32) -> [Int32] { list(pid, isRecursive: false) }

    /// Parents first.
    static func descendants(of pid: Int32) -> [Int32] { list(pid, isRecursive: true) }

    private static func list(_ pid: Int32, isRecursive: Bool) -> [Int32] {
        var found: UnsafeMutablePointer<cguards_process>?
        let count = cguards_list(pid, isRecursive ? 1 : 0, &found)
        defer { free(found) }
        return UnsafeBufferPointer(start: found, count: Int(count)).map(\.pid)
    }
}
