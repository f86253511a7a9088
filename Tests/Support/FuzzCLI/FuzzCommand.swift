internal import Arguments
internal import Fuzzing
internal import Glibc

/// The command that the user requested.
enum FuzzCommand {
    case help
    /// Print only the names of the targets, for scripts.
    case names
    /// Run these files, and the files in these directories, once each.
    case replay(FuzzTarget, [String])
    /// Run inputs that are derived from the seeds, without coverage guidance.
    case mutate([FuzzTarget], MutationRun.Options)
    /// Run libFuzzer with these libFuzzer flags and input directories.
    case fuzz(FuzzTarget, flags: [String], folders: [String])

    /// - Parameter arguments: without the program's own name.
    init(_ arguments: [String]) throws(FuzzError) {
        guard let name = arguments.first, !["help", "-h", "--help"].contains(name) else {
            self = .help
            return
        }
        var rest = Array(arguments.dropFirst())
        if name == "targets", rest.isEmpty {
            self = .names
            return
        }
        let target = FuzzTarget.named(name)
        guard target != nil || name == "all" else {
            throw FuzzError("unknown target \(name); run fuzz to list the targets", exitCode: 2)
        }
        let options: MutationRun.Options?
        do throws(UsageError) {
            options = try Self.takeOptions(from: &rest)
        } catch {
            throw FuzzError("\(error)", exitCode: 2)
        }
        guard let target else {
            guard rest.isEmpty else { throw FuzzError("fuzz all accepts only --runs N and --seed N", exitCode: 2) }
            self = .mutate(FuzzTarget.all, options ?? MutationRun.Options())
            return
        }
        let paths = rest.filter { !$0.hasPrefix("-") }
        let flags = rest.filter { $0.hasPrefix("-") }
        if let options {
            guard rest.isEmpty else {
                throw FuzzError("--runs and --seed cannot be combined with \(rest[0])", exitCode: 2)
            }
            self = .mutate([target], options)
        } else if flags.isEmpty, !paths.isEmpty, paths.allSatisfy(Self.isFile) || !LibFuzzer.isThere {
            self = .replay(target, paths)
        } else {
            self = .fuzz(target, flags: flags, folders: paths)
        }
    }

    private static let runs = Flag<Int>("runs", .number(in: 0...Int.max))
    private static let seed = Flag<UInt64>("seed", .number(in: 0...UInt64(Int.max)))

    /// Removes `--runs N` and `--seed N` from the arguments; all other flags are libFuzzer's. Returns nil if neither is present.
    private static func takeOptions(from arguments: inout [String]) throws(UsageError) -> MutationRun.Options? {
        let flags: [any FlagDescription] = [runs, seed]
        var given = GivenArguments()
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            if flags.first(spelled: FlagSyntax.split(argument).spelling) == nil {
                given.words.append(argument)
            } else {
                try given.takeFlag(argument, from: &rest, among: flags, syntax: FlagSyntax(repetition: .rejected))
            }
        }
        arguments = given.words
        guard !given.flags.isEmpty else { return nil }
        var options = MutationRun.Options()
        options.runs = try given.value(of: runs) ?? options.runs
        options.seed = try given.value(of: seed) ?? options.seed
        return options
    }

    private static func isFile(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }

    static func helpText(withCoverage: Bool) -> String {
        let width = FuzzTarget.all.map(\.name.count).max() ?? 0
        let targets = FuzzTarget.all.map { target in
            "  \(target.name)\(String(repeating: " ", count: width - target.name.count))  \(target.summary)\n"
        }
        return """
            fuzz runs Holdfast's parsers on generated input and checks the properties that each parser must have.

              fuzz TARGET FILE…                 run each file once, such as a finding in .build/fuzz-findings
              fuzz TARGET --runs N --seed N     run N inputs that are generated from valid ones, without coverage feedback
                                                (default: 2000 runs, seed 1)
              fuzz all [--runs N] [--seed N]    the same for every target
              fuzz TARGET [-FLAG=N…] [FOLDER…]  run libFuzzer with its own flags, such as -max_total_time=60
              fuzz targets                      print the names of the targets

            This build \(withCoverage ? "contains libFuzzer" : "does not contain libFuzzer; Tests/System/run.py fuzz builds one that does").
            libFuzzer keeps inputs in .build/fuzz-corpus/TARGET unless you give folders, and findings in .build/fuzz-findings.

            Exit codes: 0 pass, 1 a property was violated or the command failed, 2 invalid command line. A parser that crashes
            ends the process with a signal.

            Targets:

            """ + targets.joined()
    }
}
