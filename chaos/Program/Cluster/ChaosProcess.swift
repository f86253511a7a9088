internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// Executes `chaos run`, each time in a separate process and directory, so that runs cannot affect each other.
struct ChaosProcess: ~Copyable {
    private static let stopTimeout = Duration.seconds(20)
    private static let recordBytesMax = 64 << 20

    private let folder: Directory
    private let environment: [String: String]
    private let signals: SignalDescriptor

    /// Call this before other threads exist, because they would receive the signals.
    init(in path: String, environment: [String: String]) throws(SystemError) {
        let signals = try SignalDescriptor([.interrupt, .terminate, .hangup])
        folder = try Directory.open(path)
        self.signals = signals
        self.environment = environment
    }

    /// Returns nil if the run was interrupted.
    borrowing func run(_ name: String, _ options: RunOptions) throws(SystemError) -> MatrixResult? {
        let path = "\(folder.path)/\(name)"
        // Removes the data of an interrupted run.
        try? folder.removeTree(DirectoryItem(name: name, kind: .directory, size: 0))
        let launch = ChildProgram.Launch(
            ChaosCommand.singleRunCommand, options.words + ["--data", path], environment: environment,
            logPath: "\(path).log")
        let process = try ChildProgram(name: "chaos", launch)
        while true {
            if let ending = try process.waitForEnd(within: .milliseconds(100)) {
                let record = try? File.open("\(path)/\(ReportFile.recordName)", .read)
                    .readAll(bytesMax: Self.recordBytesMax)
                return MatrixResult(
                    name: name, isGood: ending == .exited(code: 0),
                    summary: process.lastLogLines(1).first ?? "\(ending)",
                    totals: record.flatMap { Totals(record: $0) } ?? Totals())
            }
            guard try signals.next() == nil else {
                _ = try process.stop(within: Self.stopTimeout)
                return nil
            }
        }
    }

    /// Removes the members' data. For a run that passed, the history and the report are enough.
    borrowing func removeMembers(of name: String) throws(SystemError) {
        let run = try Directory.open("\(folder.path)/\(name)")
        for item in try run.items() where item.kind == .directory { try run.removeTree(item) }
    }

    /// Removes all data of a run.
    borrowing func remove(_ name: String) throws(SystemError) {
        try folder.removeTree(DirectoryItem(name: name, kind: .directory, size: 0))
        try folder.remove("\(name).log")
    }
}
