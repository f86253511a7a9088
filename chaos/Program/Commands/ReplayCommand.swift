internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// `chaos replay`: checks a stored history again and writes a new report.
enum ReplayCommand {
    static func run(_ path: String) throws(CommandError) -> Int32 {
        let history = try HistoryFile.read("\(path)/\(HistoryFile.name)")
        let runResult = RunResult(history)
        try ReportFile.write(Report(history, runResult), to: "\(path)/\(ReportFile.name)")
        for line in runResult.lines { Terminal.write("\(line)\n", to: .output) }
        return runResult.isGood ? 0 : CommandError.rejectedCode
    }
}
