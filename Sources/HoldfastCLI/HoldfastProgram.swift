internal import ClientCommands
internal import Glibc
internal import LinuxSystem
internal import LocalCluster
internal import Server
internal import ServerConfiguration

/// `holdfast`: the server, the client and the backup tool in one program.
///
/// `holdfast serve FLAG…` runs a member until it is stopped. `holdfast gateway …` forwards client connections.
/// `holdfast snapshot …` handles backups. `holdfast version` prints the version. All other commands are client commands.
/// `holdfast help` lists the exit codes. Started through a link named `etcd`, `etcdctl` or `etcdutl`, the program behaves like that program.
@main
enum HoldfastProgram {
    nonisolated static func main() {
        let dialect = Dialect(program: CommandLine.arguments.first ?? "")
        let arguments = dialect.completing(Array(CommandLine.arguments.dropFirst()))
        let environment = ProgramEnvironment.read()
        if ServeDialect(program: CommandLine.arguments.first ?? "") == .etcd {
            exit(EtcdProgram.run(arguments: arguments, environment: environment))
        }
        let isEtcdutl = CommandLine.arguments.first?.split(separator: "/").last == "etcdutl"
        switch isEtcdutl ? HoldfastCommand(etcdutl: arguments) : HoldfastCommand(arguments) {
        case .serve(let flags):
            exit(ServeProgram.run(arguments: flags, environment: environment))
        case .gateway(let arguments): exit(ForwardingProgram.run(arguments: arguments))
        case .snapshot(let arguments):
            exit(
                SnapshotProgram.run(
                    arguments: arguments, environment: environment, hasEtcdDefaults: isEtcdutl || dialect == .etcdctl
                ) { source, address, tls, file in
                    do throws(CommandError) {
                        let user = source.user.map { BackupDownload.User($0, password: source.password) }
                        try BackupDownload(address, tls: tls, as: user, seconds: source.seconds).save(to: file)
                        return nil
                    } catch {
                        return error.description
                    }
                })
        case .version where dialect == .etcdctl || isEtcdutl:
            print((isEtcdutl ? "etcdutl" : "etcdctl") + Dialect.etcdctlVersion.drop { $0 != " " })
            exit(0)
        case .version where arguments.last == "version":
            print(VersionText.text, terminator: "")
            exit(0)
        case .version:
            exit(ServeProgram.run(arguments: ["--version"], environment: [:]))
        case .client(let arguments):
            let program = ClientProgram(
                console: .standard, environment: environment, others: HoldfastCommand.others, dialect: dialect)
            exit(program.main(arguments))
        }
    }
}

/// The part of the program that the command line selects.
enum HoldfastCommand: Hashable {
    /// Run a member with these flags.
    case serve([String])
    /// Forward connections to the members.
    case gateway([String])
    /// Download, inspect or restore a backup.
    case snapshot([String])
    case version
    /// Any other command line, also an invalid one: the client program handles it.
    case client([String])

    /// The commands that the client program does not handle itself, for its help text.
    static let others = [
        OtherCommand("serve", "run one member, with etcd's flags"),
        OtherCommand(
            "gateway", "forward client connections to the members, as `etcd gateway`", words: ["start", "help"]),
        OtherCommand(
            "snapshot", "make, check and restore backups", words: ["save", "status", "list", "restore", "help"]),
        OtherCommand("version", "print the version of this program, its commit and its formats"),
        OtherCommand("help", "print this text, or explain a command"),
    ]

    /// Parses a command line of `etcdutl`. Its other commands work on etcd's database file, which a member does not have.
    init(etcdutl arguments: [String]) {
        switch HoldfastCommand(arguments) {
        case .snapshot(let arguments): self = .snapshot(arguments)
        case .version: self = .version
        case .serve, .gateway, .client:
            self = .snapshot(arguments.isEmpty ? ["help"] : Array(arguments.prefix(1)))
        }
    }

    /// Parses the arguments that follow the program's name.
    init(_ arguments: [String]) {
        // As in etcdctl, flags may also stand before the command.
        var (flags, rest) = ClientProgram.splitAtCommand(arguments)
        // So may those of a restore, which the client program does not know: `etcdctl --data-dir DIR snapshot restore FILE`.
        while let last = flags.last, SnapshotProgram.restoreFlags.contains(last), let value = rest.first {
            let (more, after) = ClientProgram.splitAtCommand(Array(rest.dropFirst()))
            (flags, rest) = (flags + [value] + more, after)
        }
        switch rest.first {
        // These parts have their own help.
        case "help" where flags.isEmpty && rest == ["help", "serve"]: self = .serve(["--help"])
        case "help" where flags.isEmpty && rest == ["help", "gateway"]: self = .gateway(["help"])
        case "help" where flags.isEmpty && rest == ["help", "snapshot"]: self = .snapshot(["help"])
        case "serve" where flags.isEmpty: self = .serve(Array(rest.dropFirst()))
        case "gateway" where flags.isEmpty: self = .gateway(Array(rest.dropFirst()))
        case "snapshot": self = .snapshot(Array(rest.dropFirst()) + flags)
        case "version" where rest.count == 1: self = .version
        default: self = arguments == ["--version"] ? .version : .client(arguments)
        }
    }
}
