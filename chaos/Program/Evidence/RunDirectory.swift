internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// The directory of a run. It contains the data and logs of the members, and the history.
struct RunDirectory: ~Copyable {
    private static let depthMax = 16

    let path: String
    private let directory: Directory
    private let isTemporary: Bool

    private init(_ directory: consuming Directory, path: String, isTemporary: Bool) {
        self.directory = directory
        self.path = path
        self.isTemporary = isTemporary
    }

    /// Creates the directory, or uses an existing empty one.
    ///
    /// - Parameters:
    ///   - requested: the path; nil for a temporary directory.
    ///   - name: the name of a temporary directory.
    static func make(
        _ requested: String?, name: String, environment: [String: String]
    ) throws(CommandError) -> RunDirectory {
        let path = try ClusterDirectory.create(requested ?? "\(environment["TMPDIR"] ?? "/tmp")/\(name)").path
        return RunDirectory(try openEmpty(path), path: path, isTemporary: requested == nil)
    }

    private static func openEmpty(_ path: String) throws(CommandError) -> Directory {
        do throws(SystemError) {
            let directory = try Directory.open(path)
            guard try directory.items().isEmpty else {
                throw SystemError(.directoryNotEmpty, call: "use", subject: path)
            }
            return directory
        } catch {
            throw CommandError("\(error)")
        }
    }

    borrowing func dataPath(of member: MemberSpec) -> String { "\(path)/\(member.name)" }
    borrowing func logPath(of member: MemberSpec) -> String { "\(path)/\(member.logName)" }
    borrowing func reportPath() -> String { "\(path)/\(ReportFile.name)" }
    borrowing func historyPath() -> String { "\(path)/\(HistoryFile.name)" }

    /// Removes the directory unless it must be kept. Returns whether it was removed.
    borrowing func dispose(keeps: Bool) -> Bool {
        guard isTemporary, !keeps else { return false }
        do throws(SystemError) {
            try Self.empty(directory, depth: 0)
            guard let slash = path.lastIndex(of: "/") else { return false }
            let parent = try Directory.open(slash == path.startIndex ? "/" : String(path[..<slash]))
            try parent.removeDirectory(String(path[path.index(after: slash)...]))
            return true
        } catch {
            return false
        }
    }

    private static func empty(_ directory: borrowing Directory, depth: Int) throws(SystemError) {
        for item in try directory.items() {
            if item.kind == .directory, depth < depthMax {
                try empty(try directory.createDirectory(item.name), depth: depth + 1)
                try directory.removeDirectory(item.name)
            } else {
                try directory.remove(item.name)
            }
        }
    }
}
