internal import ClientCommands
internal import Glibc
internal import LinuxSystem
internal import ServerCommands
internal import ServerConfiguration

/// `holdfast`: the server, the client and the backup tool in one program.
///
/// `holdfast help` lists the commands. Started through a link named `etcd`, `etcdctl` or `etcdutl`, the program behaves like
/// that program.
@main
enum HoldfastProgram {
    nonisolated static func main() {
        ProgramEnvironment.openStandardStreams()
        if let subject = ProgramEnvironment.invalidText(inVariables: ["HOLDFAST_", "ETCD_", "ETCDCTL_"]) {
            let text = "holdfast: \(subject) is not valid UTF-8. For binary keys and values, use --hex or --base64.\n"
            _ = write(STDERR_FILENO, text, text.utf8.count)
            exit(2)
        }
        let program = ProgramEnvironment.program
        let arguments = ProgramEnvironment.arguments
        let environment = ProgramEnvironment.read()
        if ServeDialect(program: program) == .etcd {
            exit(EtcdProgram.run(arguments: arguments, environment: environment))
        }
        let commands = ProgramCommands(program: program)
        let client = ClientProgram(
            console: .standard, environment: environment, others: commands.entries, dialect: commands.dialect)
        exit(client.main(commands.normalized(arguments)))
    }
}
