internal import Glibc

/// Finds a program in the same way as a shell.
public enum ProgramPath {
    /// Nil if there is no executable file with this name.
    public static func find(_ name: String, in environment: [String: String]) -> String? {
        guard !name.contains("/") else { return isProgram(name) ? name : nil }
        let folders = (environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin").split(
            separator: ":", omittingEmptySubsequences: false)
        return folders.lazy.map { $0.isEmpty ? "./\(name)" : "\($0)/\(name)" }.first(where: isProgram)
    }

    private static func isProgram(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG && access(path, X_OK) == 0
    }
}
