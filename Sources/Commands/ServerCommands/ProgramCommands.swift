package import ClientCommands
internal import Forwarder
package import Server
internal import ServerConfiguration

/// The commands that `holdfast` adds to those of the client. They depend on the name with which the program was started.
package struct ProgramCommands: Sendable {
    /// The limits of the members that `snapshot restore` creates in this task. A simulation makes their files small.
    @TaskLocal package static var restoreLimits = MemberLimits()

    package let dialect: Dialect
    /// `etcdctl` or `etcdutl`, if the program was started through a link of that name.
    private let etcdTool: String?

    /// - Parameter program: the path by which the program was started.
    package init(program: String) {
        dialect = Dialect(program: program)
        etcdTool = ["etcdctl", "etcdutl"].first { program.split(separator: "/").last == $0[...] }
    }

    package var entries: [CommandEntry] {
        [
            CommandEntry(
                program: "serve", [], "run one member, with etcd's flags",
                help: { ServerSettings.usage(of: .holdfast) },
                topics: [
                    HelpTopic("settings", "all flags and variables of `holdfast serve`") {
                        ServerSettings.reference(of: .holdfast)
                    }
                ],
                run: { ServeProgram.run(arguments: $0, environment: $1) }),
            CommandEntry(
                program: "gateway", ["start|help"], "forward client connections to the members, as `etcd gateway`",
                help: { ForwardingProgram.usage }, run: { arguments, _ in ForwardingProgram.run(arguments: arguments) }),
            SnapshotCommands.group(hasEtcdDefaults: etcdTool != nil),
            UndoFromBackup.entry,
            CommandEntry(local: "version", [], "print the version of this program, its commit and its formats") { _ in
                VersionCommand(etcdTool: etcdTool)
            },
            // The parser handles this word. The entry is for the list of commands and for completion.
            CommandEntry(group: "help", "print this text, or explain a command", []),
        ]
    }

    /// Rewrites the forms of command lines that the command table does not describe.
    package func normalized(_ arguments: [String]) -> [String] {
        if arguments == ["--version"] { return etcdTool == nil ? ["serve", "--version"] : ["version"] }
        let arguments = dialect.completing(arguments)
        if ClientProgram.splitAtCommand(arguments).rest == ["version"] { return ["version"] }
        if let snapshot = SnapshotCommands.normalized(arguments) { return snapshot }
        guard etcdTool == "etcdutl", !arguments.starts(with: ["help", "snapshot"]) else { return arguments }
        // The other commands of etcdutl work on etcd's database file, which a member does not have.
        return ["snapshot", arguments.first ?? "help"]
    }

    /// Only parses a command line, for the fuzz targets. Returns the error, if there is one.
    package func problem(on arguments: [String]) -> String? {
        CommandParsers.problem(on: normalized(arguments), others: entries, dialect: dialect)
    }
}

private struct VersionCommand: LocalCommand {
    let etcdTool: String?

    func run() -> String { etcdTool.map { $0 + Dialect.etcdctlVersion.drop { $0 != " " } + "\n" } ?? VersionText.text }
}
