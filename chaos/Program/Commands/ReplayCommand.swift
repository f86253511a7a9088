internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// The commands that read the history of a kept run.
enum ReplayCommand {
    /// `chaos history`.
    static func export(_ options: HistoryOptions) throws(CommandError) -> Int32 {
        let history = try HistoryFile.read("\(options.directory)/\(HistoryFile.name)")
        var (chunk, isWritten) = ("", true)
        func flush() {
            isWritten = isWritten && Terminal.write(chunk, to: .output)
            chunk = ""
        }
        try JepsenHistory(history, key: options.key).write { line in
            chunk += line + "\n"
            if chunk.utf8.count > 65_536 { flush() }
        }
        flush()
        guard isWritten else { throw CommandError("cannot write the whole history to standard output") }
        return 0
    }

    /// `chaos replay`: checks the history again and writes a new report.
    static func run(_ path: String) throws(CommandError) -> Int32 {
        let history = try HistoryFile.read("\(path)/\(HistoryFile.name)")
        let runResult = RunResult(history)
        try ReportFile.write(Report(history, runResult), to: "\(path)/\(ReportFile.name)")
        for line in runResult.lines { Terminal.write("\(line)\n", to: .output) }
        return runResult.isGood ? 0 : CommandError.rejectedCode
    }
}
