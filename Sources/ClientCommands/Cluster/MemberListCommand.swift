internal import EtcdAPI
internal import Holdfast

/// `member list`: lists the members of the cluster.
struct MemberListCommand: ResponseCommand {
    static let entry = CommandEntry(
        "list", [], "list the members of the cluster",
        details: """
            Each line has ID, status, name, peer URLs, client URLs and is learner. Works without a leader; the list may then be outdated.
            """,
        examples: [.init("member list -w table", "as a table with titles")]
    ) { line throws(UsageError) in MemberListCommand() }

    /// The group of `member` commands.
    static let group = CommandEntry(
        group: "member", "list, add, remove and change members",
        [entry, MemberAddCommand.entry] + MemberChangeCommand.entries)

    func run(in context: CommandContext) async throws -> ExitCode {
        let response: MemberListResponse = try await context.withClient {
            try await $0.ask(.memberList, MemberListRequest(linearizable: context.dialect == .etcdctl))
        }
        let rows = response.members.map { member in
            [
                String(member.id, radix: 16), member.name.isEmpty ? "unstarted" : "started", member.name,
                member.peerURLs.joined(separator: ","), member.clientURLs.joined(separator: ","),
                "\(member.isLearner)",
            ]
        }
        try context.show(
            response, Lines(rows.map { $0.joined(separator: ", ") }),
            table: TextTable(["id", "status", "name", "peer addrs", "client addrs", "is learner"], rows, .right))
        return .done
    }
}
