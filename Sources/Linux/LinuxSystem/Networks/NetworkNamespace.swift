internal import CLinux

/// A network namespace (network_namespaces(7)): interfaces, addresses and ports that only some processes see.
///
/// It has no name and needs no cleanup: the kernel removes it with its last process and the last value that refers to it.
public struct NetworkNamespace: ~Copyable, Sendable {
    private let descriptor: FileDescriptor

    /// The namespace of the calling thread.
    public static func current() throws(SystemError) -> NetworkNamespace {
        NetworkNamespace(descriptor: FileDescriptor(owning: try Syscall.perform("open ns/net") { clinux_network() }))
    }

    /// Creates a namespace that has only a loopback interface and moves the calling thread into it. Threads and processes it starts inherit the
    /// namespace.
    public static func enterNew() throws(SystemError) -> NetworkNamespace {
        _ = try Syscall.perform("unshare") { clinux_leave_network() }
        _ = try Syscall.perform("switch on", on: "lo") { clinux_raise_interface("lo", 0, 0) }
        return try current()
    }

    /// Moves the calling thread into this namespace.
    public borrowing func enter() throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("setns") { clinux_enter_network(raw) }
        }
    }
}
