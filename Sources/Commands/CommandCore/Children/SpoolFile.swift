internal import Glibc
internal import LinuxSystem

/// A temporary file without a name, for output of any size. The program need not wait for its reader, as it would with a pipe.
final class SpoolFile: Sendable {
    let descriptor: Int32

    init(environment: [String: String]) throws(CommandError) {
        // /tmp is often in memory.
        let directories = environment["TMPDIR"].flatMap { $0.isEmpty ? nil : [$0] } ?? ["/var/tmp", "/tmp"]
        for directory in directories {
            var path = Array("\(directory)/holdfast-output-XXXXXX".utf8CString)
            let made = mkstemp(&path)
            guard made >= 0 else { continue }
            unlink(path)
            _ = fcntl(made, F_SETFD, FD_CLOEXEC)
            descriptor = made
            return
        }
        throw CommandError("cannot create a temporary file in \(directories[0]): set TMPDIR")
    }

    deinit { close(descriptor) }

    /// Empty at the end.
    func read(at offset: Int, atMost count: Int) throws(CommandError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        let read = pread(descriptor, &bytes, count, offset)
        guard read >= 0 else { throw CommandError("cannot read the output of the program from its temporary file") }
        bytes.removeLast(count - read)
        return bytes
    }
}
