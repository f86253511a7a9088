internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// `chaos all`: runs many tests, each in a separate process and directory, and writes a page with links to all of them.
enum MatrixCommand {
    private static let resultsName = "results.txt"
    private static let resultsBytesMax = 16 << 20

    static func run(_ requested: MatrixOptions, environment: [String: String]) throws(CommandError) -> Int32 {
        var options = requested
        let path =
            try ClusterDirectory.create(
                options.data ?? "\(environment["TMPDIR"] ?? "/tmp")/holdfast-chaos-all-\(ThisProcess.id)"
            ).path
        do throws(SystemError) {
            let process = try ChaosProcess(in: path, environment: environment)
            let folder = try Directory.open(path)
            options.seed = try seed(options, in: folder)
            return try run(MatrixPlan(options), in: folder, process)
        } catch {
            throw CommandError("\(error); data and logs: \(path)")
        }
    }

    /// Returns the seed with which the directory was created, so that the same runs continue.
    private static func seed(_ options: MatrixOptions, in folder: borrowing Directory) throws(SystemError) -> UInt64 {
        if options.resumes, let bytes = try? folder.open("seed", .read).readAll(bytesMax: 32),
            let seed = UInt64(String(decoding: bytes, as: UTF8.self))
        {
            return seed
        }
        let seed = options.seed ?? SystemRandom.seed() >> 32
        try folder.open("seed", .createNew).write(Array("\(seed)".utf8), at: 0)
        return seed
    }

    private static func run(
        _ plan: MatrixPlan, in folder: borrowing Directory, _ process: borrowing ChaosProcess
    ) throws(SystemError) -> Int32 {
        let file = try folder.open(resultsName, .append)
        let known = try File.open("\(folder.path)/\(resultsName)", .read).readAll(bytesMax: resultsBytesMax)
        var results = known.split(separator: UInt8(ascii: "\n")).compactMap { MatrixResult(line: $0) }
        let names = Set(results.map(\.name))
        for run in plan.runs where !names.contains(run.name) {
            guard let result = try process.run(run.name, run.options) else {
                emit("interrupted; continue with: swift run -c release chaos all --resume \(folder.path)")
                return CommandError.rejectedCode
            }
            if result.isGood { try process.removeMembers(of: run.name) }
            results.append(result)
            try file.write(result.line + [UInt8(ascii: "\n")], at: 0)
            let page = MatrixPage(results, of: plan.runs.count)
            try replace("index.html", with: Array(page.html.utf8), in: folder)
            try replace("index.json", with: page.json, in: folder)
            emit("\(result.name)  \(result.summary)")
        }
        emit("\(Verdict.summary(of: results.map(\.verdict))), \(Totals(results)); report: \(folder.path)/index.html")
        return results.allSatisfy(\.isGood) ? 0 : CommandError.rejectedCode
    }

    private static func replace(
        _ name: String, with bytes: [UInt8], in folder: borrowing Directory
    ) throws(SystemError) {
        let file = try folder.open("index.new", .create)
        try file.truncate(to: 0)
        try file.write(bytes, at: 0)
        try folder.rename("index.new", to: name)
    }

    private static func emit(_ text: String) { Terminal.write("\(text)\n", to: .output) }
}
