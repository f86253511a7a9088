internal import BackupArchive
internal import LinuxSystem

/// The program of `--backup-command`.
struct BackupCommand: Sendable {
    /// The output is not mixed into the member's log, whose lines have a fixed format.
    private static let outputName = "command-output.txt"

    let path: String
    let secondsMax: Int

    /// Runs the program with the path of a backup, and waits for it. Returns why it failed, or nil.
    @_optimize(none)
    func run(_ backup: ArchiveFolder.Backup, in folder: ArchiveFolder, isCancelled: () -> Bool) -> String? {
        do {
            let input = try File.open("/dev/null", .read)
            let output = try Directory.open(folder.path).open(Self.outputName, .create)
            try output.truncate(to: 0)
            let child = try input.withRaw { input in
                try output.withRaw { output in
                    try ChildProcess(
                        path: path, arguments: [path, "\(folder.path)/\(backup.name)"],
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
                return isCancelled() ? nil : "\(path) did not end within \(secondsMax) s and was killed"
            }
            return ending == .exited(code: 0)
                ? nil : "\(path) failed; its output is in \(folder.path)/\(Self.outputName)"
        } catch {
            return "\(error)"
        }
    }
}
