internal import Glibc
internal import LinuxSystem

extension Directory {
    /// Replaces a file atomically. Does not flush it: the content describes running processes, and none of them survives a power failure.
    borrowing func replace(_ name: String, with bytes: [UInt8], by temporaryName: String) throws(SystemError) {
        let file = try open(temporaryName, .create)
        try file.truncate(to: 0)
        try file.write(bytes, at: 0)
        try rename(temporaryName, to: name)
    }

    /// The absolute path; nil if the path by which the directory was opened no longer leads to it.
    var absolutePath: String? {
        guard let resolved = realpath(path, nil) else { return nil }
        defer { free(resolved) }
        return String(cString: resolved)
    }
}
