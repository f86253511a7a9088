internal import CLinux
internal import Glibc

/// The standard input of a child: a file in memory, which needs no writable directory.
///
/// Unlike a pipe it has all the input even if this process is killed, and the child need not read it.
public final class InputFile {
    public let descriptor: Int32

    public init(_ bytes: [UInt8]) throws(SystemError) {
        let descriptor = try Syscall.perform("memfd_create") { clinux_memory_file() }
        self.descriptor = descriptor
        var written = 0
        while written < bytes.count {
            let count = try Syscall.perform("pwrite") {
                bytes[written...].withUnsafeBytes { Int64(pwrite(descriptor, $0.baseAddress, $0.count, written)) }
            }
            written += Int(count)
        }
    }

    deinit { close(descriptor) }
}
