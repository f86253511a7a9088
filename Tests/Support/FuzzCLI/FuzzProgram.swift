internal import Fuzzing
internal import Glibc
internal import LinuxSystem

/// `fuzz`: runs the parsers of this package on generated input and checks their properties.
///
/// Exit codes: 0 pass, 1 a property was violated or the command failed, 2 invalid command line. A trap of the parser under test ends the process.
@main
enum FuzzProgram {
    nonisolated static func main() {
        if let target = LibFuzzer.orderedTarget { exit(LibFuzzer.run(target)) }
        do throws(FuzzError) {
            exit(try run(Array(CommandLine.arguments.dropFirst())))
        } catch {
            Terminal.write("fuzz: \(error)\n", to: .error)
            exit(error.exitCode)
        }
    }

    private static func run(_ arguments: [String]) throws(FuzzError) -> Int32 {
        switch try FuzzCommand(arguments) {
        case .help:
            Terminal.write(FuzzCommand.helpText(withCoverage: LibFuzzer.isThere), to: .output)
            return 0
        case .names:
            for target in FuzzTarget.all { Terminal.write(target.name + "\n", to: .output) }
            return 0
        case .replay(let target, let paths): return try Replay.run(target, paths)
        case .mutate(let targets, let options): return MutationRun.run(targets, options)
        case .fuzz(let target, let flags, let folders):
            guard LibFuzzer.isThere else {
                throw FuzzError(
                    "this build does not contain libFuzzer; use Tests/System/run.py fuzz, or --runs N", exitCode: 2)
            }
            try LibFuzzer.begin(target, flags, folders)
        }
    }
}

/// An error of the program: one line for standard error, and the exit code.
struct FuzzError: Error, CustomStringConvertible {
    var description: String
    var exitCode: Int32

    init(_ description: String, exitCode: Int32 = 1) {
        self.description = description
        self.exitCode = exitCode
    }
}

/// Runs each file once. If one causes a trap, the last line of the output names it.
enum Replay {
    private static let fileBytesMax = 64 << 20

    static func run(_ target: FuzzTarget, _ paths: [String]) throws(FuzzError) -> Int32 {
        var failures: Int32 = 0
        for path in paths.flatMap(files) {
            let input = try read(path)
            Terminal.write("\(target.name) \(path): ", to: .output)
            do {
                try target.run(input)
                Terminal.write("pass\n", to: .output)
            } catch {
                Terminal.write("property violated: \(error)\n", to: .output)
                failures += 1
            }
        }
        return min(failures, 1)
    }

    private static func read(_ path: String) throws(FuzzError) -> [UInt8] {
        do throws(SystemError) {
            if let bytes = try File.contents(of: path, bytesMax: fileBytesMax) { return bytes }
        } catch {
            throw FuzzError("\(error)")
        }
        throw FuzzError("\(path) is larger than \(fileBytesMax >> 20) MiB")
    }

    /// Returns the files of a directory, or the file itself.
    private static func files(at path: String) -> [String] {
        guard let items = try? Directory.open(path).items() else { return [path] }
        return items.filter { $0.kind == .file }.map { "\(path)/\($0.name)" }
    }
}
