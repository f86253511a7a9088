public import LinuxSystem

/// The directory of one cluster: its state file, its lock, and each member's data and log.
public struct ClusterDirectory: ~Copyable {
    static let stateName = "cluster.state"
    static let newStateName = "cluster.state.new"
    static let lockName = "lock"

    let directory: Directory
    /// The path as the user gave it.
    public let shownPath: String
    /// The absolute path without symbolic links.
    public let path: String

    init(_ directory: consuming Directory, shownPath: String) {
        path = directory.absolutePath ?? shownPath
        self.directory = directory
        self.shownPath = shownPath
    }

    /// Opens the directory, and creates missing parts of its path.
    public static func create(_ path: String) throws(CommandError) -> ClusterDirectory {
        try CommandError.translating { () throws(SystemError) in
            ClusterDirectory(try Directory.create(path), shownPath: path)
        }
    }

    public borrowing func dataPath(of member: MemberSpec) -> String { "\(path)/\(member.name)" }
    public borrowing func logPath(of member: MemberSpec) -> String { "\(path)/\(member.logName)" }

    /// The size of a member's files in bytes; nil if there are none.
    borrowing func dataBytes(of member: MemberSpec) -> Int? {
        // An unreadable directory must not prevent the rest of the status from being shown.
        let path = dataPath(of: member)
        let items = (try? Directory.open("\(path)/member").items()) ?? (try? Directory.open(path).items())
        return items?.reduce(0) { $0 + $1.size }
    }

    /// Prevents other supervisors from using the directory as long as the lock exists.
    public borrowing func lock() throws(CommandError) -> DirectoryLock {
        do throws(DirectoryLock.Failure) {
            return try DirectoryLock(directory, name: Self.lockName)
        } catch {
            switch error {
            case .inUse(_, let pid):
                let holder = pid.map { " (process \($0))" } ?? ""
                throw CommandError("a cluster is already running in \(shownPath)\(holder)")
            case .system(let error): throw CommandError("\(error)")
            }
        }
    }

    // MARK: State file

    /// The state that the last supervisor wrote; nil if there was none.
    public borrowing func readState() throws(CommandError) -> ClusterState? {
        let bytes: [UInt8]
        do throws(SystemError) {
            bytes = try directory.open(Self.stateName, .read).readAll(bytesMax: ClusterState.bytesMax + 1)
        } catch {
            if error.errno == .noSuchFile { return nil }
            throw CommandError("\(error)")
        }
        guard let state = ClusterState(decoding: bytes) else {
            throw CommandError("\(shownPath)/\(Self.stateName) is damaged, or from another release")
        }
        return state
    }

    /// Replaces the state file atomically.
    public borrowing func write(_ state: ClusterState) throws(CommandError) {
        try CommandError.translating { () throws(SystemError) in
            try directory.replace(Self.stateName, with: state.encoded(), by: Self.newStateName)
        }
    }
}

extension ClusterDirectory {
    /// Checks that the directory may be written: it must contain a cluster, or nothing.
    public borrowing func checkOwnership() throws(CommandError) {
        let names = try CommandError.translating { () throws(SystemError) in try directory.items().map(\.name) }
        if names.contains(Self.stateName) || names.allSatisfy(Self.mayPrecedeState) { return }
        throw CommandError(
            "\(shownPath) is not empty and contains no cluster. Nothing was changed. Choose another directory with --data"
        )
    }

    /// Deletes the data and logs of all members, of any layout, and the state file. Other files are not touched.
    public borrowing func removeData() throws(CommandError) {
        try checkOwnership()
        try CommandError.translating { () throws(SystemError) in
            // The state file is deleted last. So after an interruption the directory is still recognized as a cluster's.
            for item in try directory.items() where Self.isMembers(item.name) { try directory.removeTree(item) }
            for item in try directory.items() where item.name == Self.stateName { try directory.remove(item.name) }
            try directory.flush()
        }
    }

    /// Deletes the data of one member. Its log stays.
    borrowing func removeData(of member: MemberSpec) throws(SystemError) {
        for item in try directory.items() where item.name == member.name { try directory.removeTree(item) }
    }

    /// Files that can exist without a state file, if a supervisor was killed before it wrote that.
    private static func mayPrecedeState(_ name: String) -> Bool {
        name == lockName || name == newStateName || name == ControlFolder.name
    }

    private static func isMembers(_ name: String) -> Bool {
        (1...ClusterLayout.membersMax).contains { name == "m\($0)" || name == "m\($0).log" }
    }
}
