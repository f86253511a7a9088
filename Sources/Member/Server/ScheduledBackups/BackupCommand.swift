internal import BackupArchive
internal import LinuxSystem
internal import ServerConfiguration

/// The program of `--backup-command`.
struct BackupCommand: Sendable {
    /// The output is not mixed into the member's log, whose lines have a fixed format.
    private static let outputName = "command-output.txt"
    /// The runs for log files must not overwrite why a backup failed.
    private static let logOutputName = "command-output-log.txt"
    private static let turnNanoseconds: UInt64 = 5_000_000_000
    private static let delaySecondsMax = 600

    let path: String
    let settings: BackupSettings

    private var secondsMax: Int { max(settings.intervalSeconds, 60) }

    struct Outcome {
        /// Why the program failed.
        var failure: String?
        /// Set if the program works, but does not keep up.
        var delay: String?
        var hasMore = false
    }

    /// Runs the program for the newest pending backup, and then for the oldest log files, until it is time to look for a new backup.
    @_optimize(none)
    func storePending(in folder: ArchiveFolder, isCancelled: () -> Bool) -> Outcome {
        var failure: String?
        func store(_ name: String) -> Bool {
            guard !isCancelled() else { return false }
            // `--backup-keep` may delete a file meanwhile.
            if folder.has(name), let error = run(name, in: folder, isCancelled: isCancelled), folder.has(name) {
                failure = error
                return false
            }
            folder.removeMarker(of: name)
            return true
        }
        let (backups, logs) = folder.pending()
        if settings.logSeconds == nil {
            // Such a program may keep only the last file that it gets.
            for name in backups.dropLast() + logs { folder.removeMarker(of: name) }
        }
        _ = backups.last.map(store)
        let end = Clocks.monotonic() + Self.turnNanoseconds
        let left = settings.logSeconds == nil ? nil : logs.first { Clocks.monotonic() > end || !store($0) }
        guard !isCancelled() else { return Outcome() }
        let age = left.flatMap(ArchiveFolder.unixSeconds).map { ScheduledBackups.unixSeconds - $0 } ?? 0
        let isLate = age > min(settings.intervalSeconds, Self.delaySecondsMax) + (settings.logSeconds ?? 0)
        return Outcome(
            failure: failure,
            delay: isLate ? "\(path) is \(age) s behind. If that grows, raise --backup-log-interval" : nil,
            hasMore: left != nil || backups.count > 1)
    }

    /// Runs the program with the path of a file, and waits for it. Returns why it failed, or nil.
    @_optimize(none)
    private func run(_ name: String, in folder: ArchiveFolder, isCancelled: () -> Bool) -> String? {
        let outputName = name.contains(".log") ? Self.logOutputName : Self.outputName
        do {
            let input = try File.open("/dev/null", .read)
            let output = try Directory.open(folder.path).open(outputName, .create)
            try output.truncate(to: 0)
            let child = try input.withRaw { input in
                try output.withRaw { output in
                    try ChildProcess(
                        path: path, arguments: [path, "\(folder.path)/\(name)"],
                        environment: ProgramEnvironment.read().map { "\($0)=\($1)" },
                        streams: ChildProcess.Streams(input: input, output: output, error: output), ownGroup: true)
                }
            }
            let deadline = Clocks.monotonic() + UInt64(secondsMax) * 1_000_000_000
            while try child.poll() == nil, !isCancelled(), Clocks.monotonic() < deadline {
                Clocks.sleep(.milliseconds(50))
            }
            guard let ending = child.ending else {
                try child.send(.kill, toGroup: true)
                _ = try child.wait()
                return "\(path) did not end within \(secondsMax) s and was killed"
            }
            return ending == .exited(code: 0)
                ? nil : "\(path) failed; its output is in \(folder.path)/\(outputName)"
        } catch {
            return "\(error)"
        }
    }
}
