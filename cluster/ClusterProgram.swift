internal import Glibc
internal import LinuxSystem
internal import LocalCluster
internal import Server

/// `cluster`: runs a Holdfast cluster on this machine with one command.
///
/// `swift run -c release cluster` starts three durable members on loopback and supervises them until Ctrl-C. Run the other commands
/// (`cluster help`) in another terminal. Each member is a process of this program, started with the hidden argument `serve`.
/// Exit codes: 0 success, 1 the command failed, 2 invalid command line.
@main
enum ClusterProgram {
    nonisolated static func main() {
        let arguments = Array(CommandLine.arguments.dropFirst())
        do throws(CommandError) {
            exit(try run(try ClusterCommand(arguments)))
        } catch {
            Terminal.write("\(error)\n", to: .error)
            exit(error.exitCode)
        }
    }

    private static func run(_ command: ClusterCommand) throws(CommandError) -> Int32 {
        switch command {
        case .up(let options): return try UpCommand.run(options, environment: ProgramEnvironment.read())
        case .status(let data): emit(try ControlCommand.status(data: data))
        case .change(let change, let member, let data): emit(try ControlCommand.change(change, member, data: data))
        case .stop(let data): emit(try ControlCommand.stop(data: data))
        case .help: emit(ClusterCommand.helpText)
        case .serve(let arguments):
            return ChildEntry.run(arguments) {
                ServeProgram.run(arguments: $0, environment: ProgramEnvironment.read())
            }
        }
        return 0
    }

    private static func emit(_ text: String) { Terminal.write("\(text)\n", to: .output) }
}
