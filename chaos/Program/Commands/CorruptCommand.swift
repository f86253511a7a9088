internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// `chaos corrupt`: corrupts each kind of file in each way, and reports how members handle it.
enum CorruptCommand {
    private static let pageName = "corruption.html"
    /// The maximum number of bytes to read from a log.
    private static let logBytesMax = 256 << 20

    static func run(_ requested: CorruptionOptions, environment: [String: String]) throws(CommandError) -> Int32 {
        Signal.ignoreBrokenPipe()
        var options = requested
        // 32 bits, so that the seed is short enough to type.
        options.seed = requested.seed ?? SystemRandom.seed() >> 32
        let layout = try PortChoice.layout(memberCount: options.members, hasProxies: false)
        let directory = try RunDirectory.make(
            options.data, name: "holdfast-chaos-corrupt-\(ThisProcess.id)", environment: environment)
        let progress = Progress(origin: Clocks.monotonic())
        progress.emit("\(options.cases.count) cases, seed \(options.seed ?? 0), data in \(directory.path)")
        do throws(SystemError) {
            // Created before other threads exist, because they would receive the signals.
            let signals = try SignalDescriptor([.interrupt, .terminate, .hangup])
            let cluster = ChaosCluster(
                layout, options.run, in: directory, environment: environment, network: nil, kernels: [],
                memberFlags: ["--snapshot-count=\(CorruptionOptions.snapshotEntries)"])
            defer { cluster.killAll() }
            guard let runResult = try evaluate(options, cluster, progress, signals) else {
                progress.emit("interrupted, no result; data and logs: \(directory.path)")
                return CommandError.rejectedCode
            }
            let page = CorruptionPage(options, runResult, subject: TestedVersion.text)
            let file = try File.open("\(directory.path)/\(pageName)", .create)
            try file.write(Array(page.html.utf8), at: 0)
            if !directory.dispose(keeps: !runResult.isGood) {
                progress.emit("data and logs: \(directory.path), report: \(directory.path)/\(pageName)")
            }
            progress.emit("repeat with: \(options.command)")
            for line in runResult.lines { progress.emit(line) }
            return runResult.isGood ? 0 : CommandError.rejectedCode
        } catch {
            throw CommandError("\(error); data and logs: \(directory.path)")
        }
    }

    /// Returns nil if the test was interrupted.
    private static func evaluate(
        _ options: CorruptionOptions, _ cluster: ChaosCluster, _ progress: Progress,
        _ signals: consuming SignalDescriptor
    ) throws(SystemError) -> CorruptionReport? {
        let run = options.run
        var driver: CorruptionDriver?
        let singleRun = ChaosRun(run, cluster, progress, signals) {
            (origin: UInt64) throws(SystemError) -> any WorkloadRunner in
            try RegisterClients(run, cluster.layout, staysAtHome: true, origin: origin)
        } injector: { monitor, origin in
            let new = CorruptionDriver(options.cases, cluster, monitor, progress, origin: origin)
            driver = new
            return new
        }
        var history = History(options: run)
        guard try singleRun.run(&history) else { return nil }
        let results = driver?.results ?? []
        let rejections = results.flatMap(\.results).filter { $0.finding.ending == .rejected }.map(\.finding.text)
        for (member, path) in zip(cluster.layout.members, cluster.logPaths) {
            let log = String(decoding: try File.open(path, .read).readAll(bytesMax: logBytesMax), as: UTF8.self)
            let lines = LogInspection.uncleanLines(in: log, isDamaged: true, rejections: rejections)
            for line in lines { history.remarks.append("\(member.logName): \(line)") }
        }
        return CorruptionReport(history, options.cases, results)
    }
}
