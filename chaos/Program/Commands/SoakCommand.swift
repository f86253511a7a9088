internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// `chaos soak`, and the demonstration by `chaos` without arguments: executes runs until there are no more or the user interrupts it. Keeps only the
/// data of failed runs.
enum SoakCommand {
    static func run(
        _ runs: [(name: String, options: RunOptions)], in data: String?, environment: [String: String]
    ) throws(CommandError) -> Int32 {
        let directory = try RunDirectory.make(
            data, name: "holdfast-chaos-soak-\(ThisProcess.id)", environment: environment)
        do throws(SystemError) {
            let badCount = try run(runs, ChaosProcess(in: directory.path, environment: environment))
            if !directory.dispose(keeps: badCount.map { $0 > 0 } ?? false) { emit("data and logs: \(directory.path)") }
            return badCount == 0 ? 0 : CommandError.rejectedCode
        } catch {
            throw CommandError("\(error); data and logs: \(directory.path)")
        }
    }

    /// Returns the number of runs that did not pass; nil if no run was completed.
    private static func run(
        _ runs: [(name: String, options: RunOptions)], _ process: borrowing ChaosProcess
    ) throws(SystemError) -> Int? {
        var totals = Totals()
        var verdicts: [Verdict] = []
        for run in runs {
            Terminal.write("\(run.name)  ", to: .output)
            guard let result = try process.run(run.name, run.options) else {
                emit("interrupted")
                try process.remove(run.name)
                break
            }
            verdicts.append(result.verdict)
            totals += result.totals
            if result.isGood { try process.remove(run.name) }
            emit("\(result.isGood ? "PASS" : result.summary); total: \(totals)")
        }
        emit("\(Verdict.summary(of: verdicts)), \(totals)")
        return verdicts.isEmpty ? nil : verdicts.count { $0 != .pass }
    }

    private static func emit(_ text: String) { Terminal.write("\(text)\n", to: .output) }
}
