package import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// `unique export`: writes a namespace in the format of ``NameExport``.
package struct UniqueExportCommand: ClientCommand {
    static let entry = CommandEntry(
        "export", ["NAMESPACE"], "write the rules, names and blocks of a namespace as CSV",
        details: """
            `holdfast unique import` rebuilds the namespace from it, with metadata, reservations, leases and quarantines. Only the fencing tokens are new.
            The export is of one revision, while clients continue. It fails if that revision is compacted before its end.
            """,
        examples: [.init("unique export users > users.csv", "to standard output")]
    ) { line throws(UsageError) in UniqueExportCommand(namespace: line.words[0]) }

    let namespace: String

    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await context.withClient { client in
            let names = client.uniqueNames(in: namespace)
            guard let (definition, revision) = try await names.definitionAndRevision() else {
                throw CommandError("namespace \(namespace) does not exist")
            }
            var head = Lines(NameExport.titles.joined(separator: ","))
            for (name, value) in NameExport.rules(of: definition) { head.add(NameExport.row(.rule, name, value)) }
            try context.write(head)
            defer { context.showProgress("") }
            for isOfBlocks in [false, true] {
                var (request, count) = (ListClaimsRequest(), 0)
                (request.blocks, request.revision) = (isOfBlocks, revision)
                try await names.forEachPage(of: request) { page in
                    try context.write(Self.rows(page))
                    count += page.count
                    guard !context.console.isTerminal(.output) else { return }
                    context.showProgress(isOfBlocks ? "\(count) blocks" : "\(count) of \(definition.claims) names")
                }
            }
            var end = Lines()
            end.add(NameExport.row(.end))
            try context.write(end)
        }
        return .done
    }

    private static func rows(_ page: [ClaimMessage]) -> Lines {
        var lines = Lines()
        let now = Int64(Clocks.realtime() / 1_000_000)
        for found in page {
            lines.add(
                NameExport.row(
                    found.state == .taken ? .claim : found.owner.isEmpty ? .block : .quarantine, found.original,
                    found.owner,
                    expires: found.endsMilliseconds == 0 ? nil : now + Int64(clamping: found.remainingMilliseconds),
                    lease: found.lease == 0 ? nil : LeaseID(found.lease), metadata: found.metadata))
        }
        return lines
    }
}
