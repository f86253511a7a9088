internal import ChildPrograms
package import CommandCore
internal import Holdfast
internal import JSON

/// `service`: the addresses of running programs, as the keys `services/NAME/ADDRESS`.
package enum ServiceCommands {
    private static let metadata = Flag("metadata", .text("TEXT"), "the value of the key, such as a version")
    private static let keepsRunning = Flag(
        "keep-running", "never stop the program: write the key again after an outage, or when it is deleted")

    package static let group = CommandEntry(
        group: "service", "register the address of a program while it runs",
        [
            CommandEntry(
                "register", ["NAME", "ADDRESS"], child: .perhaps,
                "keep the key services/NAME/ADDRESS while a program runs",
                details: """
                    Clients find the addresses with `holdfast service list`, or follow them with `holdfast watch services/NAME/ --prefix`.
                    With --health the address is listed only while the check passes. If another process has registered the address, this one waits for the key.

                    The key is deleted before the program gets a stop signal, when the program ends, and after --ttl if this process fails. Without a program, the key stays until Ctrl-C.

                    The exit code is the program's. If the key is deleted, or may expire in an outage, the program is stopped, and the exit code is 1.
                    Use --keep-running for a server that does not depend on its key.
                    """,
                flags: [
                    metadata, keepsRunning, SupervisedProgram.timeToLiveFlag, SupervisedProgram.graceFlag,
                    SupervisedProgram.daemonsFlag,
                ]
                    + SupervisedProgram.healthFlags,
                examples: [.init("service register web 10.0.0.7:8080 -- ./server", "listed as long as the server runs")]
            ) { line throws(UsageError) in
                guard !line.words[1].isEmpty else { throw line.problem("ADDRESS is empty") }
                return ServiceRegisterCommand(
                    key: Key(try folder(line) + line.words[1]), value: Value(try line.bytes(of: metadata) ?? []),
                    keepsRunning: try line.has(keepsRunning), program: try SupervisedProgram(line, .once))
            },
            CommandEntry(
                "list", ["NAME"], "print the addresses of a service",
                examples: [.init("service list web", "one on each line")]
            ) {
                line throws(UsageError) in
                let folder = Key(try folder(line))
                return NamesCommand("addresses") { client in
                    try await client.list(.prefix(folder), withValues: false).content.compactMap { found in
                        let address = String(decoding: found.key.bytes.dropFirst(folder.bytes.count), as: UTF8.self)
                        // Such a key is a candidate of an election with this name.
                        guard let lease = found.lease else { return address }
                        return address.split(separator: "/").last.map(String.init) == lease.description ? nil : address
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

package struct ServiceRegisterCommand: SupervisingCommand {
    let key: Key
    let value: Value
    let keepsRunning: Bool
    let program: SupervisedProgram

    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try program.checkExists(in: context)
        guard keepsRunning else {
            return try await program.run(in: context, reportsLossItself: true) { runner, client in
                try await runner.hold("the registration", with: client) {
                    try await ServiceListing(of: key, as: value, runner).run($0)
                }
            }
        }
        return try await program.run(in: context) { runner, client in
            try await ServiceListing(of: key, as: value, runner).runThroughOutages(with: client)
        }
    }
}
