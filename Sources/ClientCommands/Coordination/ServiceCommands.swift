internal import Holdfast
internal import JSON

/// `service`: the addresses of running programs, as the keys `services/NAME/ADDRESS`.
enum ServiceCommands {
    private static let metadata = Flag("metadata", .text("TEXT"), "the value of the key, such as a version")

    static let group = CommandEntry(
        group: "service", "register the address of a program while it runs",
        [
            CommandEntry(
                "register", ["NAME", "ADDRESS"], child: .perhaps,
                "keep the key services/NAME/ADDRESS while a program runs",
                details: """
                    The key is deleted when the program ends, and after --ttl if this process fails. The exit code is the program's. Without a program, the key stays
                    until Ctrl-C. If the cluster does not respond for three quarters of --ttl, the program gets SIGTERM, and is killed before the key can expire; the
                    exit code is then 1. Clients find the addresses with `holdfast service list`, or follow them with `holdfast watch services/NAME/ --prefix`.
                    """,
                flags: [metadata, SupervisedProgram.timeToLiveFlag],
                examples: [.init("service register web 10.0.0.7:8080 -- ./server", "listed as long as the server runs")]
            ) { line throws(UsageError) in
                guard !line.words[1].isEmpty else { throw line.problem("ADDRESS is empty") }
                return ServiceRegisterCommand(
                    key: Key(try folder(line) + line.words[1]), value: Value(try line.value(of: metadata) ?? ""),
                    timeToLive: try line.value(of: SupervisedProgram.timeToLiveFlag) ?? .seconds(10), child: line.child)
            },
            CommandEntry(
                "list", ["NAME"], "print the addresses of a service",
                examples: [.init("service list web", "one on each line")]
            ) {
                line throws(UsageError) in
                let folder = Key(try folder(line))
                return NamesCommand("addresses") { client in
                    try await client.list(.prefix(folder), withValues: false).content.map {
                        String(decoding: $0.key.bytes.dropFirst(folder.bytes.count), as: UTF8.self)
                    }
                }
            },
        ])

    private static func folder(_ line: ParsedArguments) throws(UsageError) -> String {
        guard !line.words[0].isEmpty, !line.words[0].contains("/") else {
            throw line.problem("NAME must not be empty or contain /")
        }
        return "services/\(line.words[0])/"
    }
}

private struct ServiceRegisterCommand: ClientCommand {
    let key: Key
    let value: Value
    let timeToLive: Duration
    let child: [String]

    var formats: [OutputFormat] { [.simple] }

    func run(in context: CommandContext) async throws -> ExitCode {
        do {
            return try await context.withClient { client in
                try await context.interruption.cancelling {
                    try await client.withSession(timeToLive: timeToLive) { session in
                        try await client.put(key, value, lease: session.lease)
                        return try await LockedProcessRunner(
                            session: session, command: child, variables: [:], context: context)()
                    }
                }
            }
        } catch let error as HoldfastError {
            guard error.code == .sessionExpired else { throw error }
            throw CommandError(
                "lost the registration\(child.isEmpty ? "" : "; the program was stopped"): \(error.message)")
        }
    }
}
