internal import Glibc

extension Directory {
    /// Replaces a file atomically.
    ///
    /// - Parameter isDurable: false for contents that need not survive a power failure, such as records of running
    ///   processes.
    public borrowing func replace(
        _ name: String, with bytes: [UInt8], by temporaryName: String, isDurable: Bool = false
    ) throws(SystemError) {
        let file = try open(temporaryName, .create)
        try file.truncate(to: 0)
        try file.write(bytes, at: 0)
        if isDurable { try file.flush() }
        try rename(temporaryName, to: name)
        if isDurable { try flush() }
    }

    /// The absolute path; nil if the path by which the directory was opened no longer leads to it.
    public var absolutePath: String? { Self.resolving(path) }

    /// The absolute path of a file or a directory, without links; nil if it does not exist.
    public static func resolving(_ path: String) -> String? {
        guard let resolved = realpath(path, nil) else { return nil }
        defer { free(resolved) }
        return String(cString: resolved)
    }
}
