internal import BackupArchive
internal import Guards
internal import LinuxSystem
internal import ServerConfiguration

/// The program of `--backup-command`.
struct BackupCommand: Sendable {
    /// The output is not mixed into the member's log, whose lines have a fixed format.
    private static let outputName = "command-output.txt"
    /// A separate file, so that the runs for log files do not overwrite why a backup failed.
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
        var hasStored = false
        var hasMore = false
    }

    /// Runs the program for the newest pending backup, and then for the oldest log files, until it is time to look for a new backup.
    func storePending(in folder: ArchiveFolder, isCancelled: () -> Bool) -> Outcome {
        var outcome = Outcome()
        func store(_ name: String) -> Bool {
            guard !isCancelled() else { return false }
            // `--backup-keep` may delete a file at any time, and removes its marker first.
            guard folder.isPending(name) else { return true }
            guard let error = run(name, in: folder, isCancelled: isCancelled) else {
                outcome.hasStored = true
                folder.removeMarker(of: name)
                return true
            }
            if folder.isPending(name) { outcome.failure = error }
            // The program may have moved it.
            if !folder.has(name) { folder.removeMarker(of: name) }
            return false
        }
        /// Runs the program for the files in order, until one fails or the time is up. Returns that file; nil if all
        /// are stored.
        func store(inTurn names: [String]) -> String? {
            let end = Clocks.monotonic() + Self.turnNanoseconds
            return names.first { Clocks.monotonic() > end || !store($0) }
        }
        let (backups, logs) = folder.pending()
        // A file that always fails must not hold up the others, so they are tried from the other end.
        if let newest = backups.last, !store(newest), backups.count > 1 { _ = store(backups[0]) }
        let left = store(inTurn: logs)
        if let left, outcome.failure != nil { _ = store(inTurn: logs.reversed().prefix { $0 != left }) }
        outcome.delay = left.flatMap(ArchiveFolder.unixSeconds).flatMap { delay(of: ScheduledBackups.unixSeconds - $0) }
        outcome.hasMore = left != nil || backups.count > 1
        return isCancelled() ? Outcome() : outcome
    }

    /// The warning for a log file that has waited this long; nil if that is normal.
    func delay(of seconds: Int64) -> String? {
        guard let logSeconds = settings.logSeconds,
            seconds > min(settings.intervalSeconds, Self.delaySecondsMax) + logSeconds
        else { return nil }
        return "\(path) is \(seconds) s behind. Check that it does not hang, or raise --backup-log-interval"
    }

    /// Runs the program with the path of a file, waits for it, and kills what it leaves running. Returns why it failed, or nil.
    private func run(_ name: String, in folder: ArchiveFolder, isCancelled: () -> Bool) -> String? {
        let outputName = name.contains(".log") ? Self.logOutputName : Self.outputName
        do {
            let input = try File.open("/dev/null", .read)
            // A program whose output fails may give up, and with a full disk the uploads matter most.
            let hasRoom = try Directory.open(folder.path).freeBytes() >= 64 << 10
            let output = try File.open(
                hasRoom ? "\(folder.path)/\(outputName)" : "/dev/null", hasRoom ? .create : .readWrite)
            if hasRoom { try output.truncate(to: 0) }
            let program = try input.withRaw { input in
                try output.withRaw { output in
                    try GuardedProgram(
                        path: path, arguments: [path, "\(folder.path)/\(name)"],
                        environment: ProgramEnvironment.read().map { "\($0)=\($1)" },
                        streams: ChildProcess.Streams(input: input, output: output, error: output))
                }
            }
            let deadline = Clocks.monotonic() + UInt64(secondsMax) * 1_000_000_000
            while program.hasFamily, !isCancelled(), Clocks.monotonic() < deadline {
                if program.exitCode != nil { program.send(.kill) }
                Clocks.sleep(.milliseconds(50))
            }
            let code = program.exitCode
            program.send(.kill)
            guard let code else {
                while program.exitCode == nil { Clocks.sleep(.milliseconds(1)) }
                return "\(path) did not end within \(secondsMax) s and was killed"
            }
            let place = hasRoom ? "is in \(folder.path)/\(outputName)" : "was dropped, because the backup disk is full"
            return code == 0 ? nil : "\(path) failed; its output \(place)"
        } catch {
            return "\(error)"
        }
    }
}
