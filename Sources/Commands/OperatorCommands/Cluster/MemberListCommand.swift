package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `member list`: lists the members of the cluster.
package struct MemberListCommand: ResponseCommand {
    static let entry = CommandEntry(
        "list", [], "list the members of the cluster",
        details: """
            Each line has ID, status, name, peer URLs, client URLs and is learner. Without a leader the list may be outdated, and a login with a password fails.
            """,
        examples: [.init("member list -w table", "as a table with titles")]
    ) { line throws(UsageError) in MemberListCommand() }

    /// The group of `member` commands.
    package static let group = CommandEntry(
        group: "member", "list, add, remove and change members",
        [entry, MemberAddCommand.entry] + MemberChangeCommand.entries)

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: MemberListResponse = try await context.withClient {
            try await $0.ask(.memberList, MemberListRequest(linearizable: context.dialect == .etcdctl))
        }
        if context.options.format == .json, context.options.writesEscapes || context.options.notation == .hex {
            var lines = Lines()
            lines.add(Self.hexadecimalJSON(response, isEtcdctl: context.dialect == .etcdctl).encoded)
            try context.write(lines)
            return .done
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

    /// For readers such as jq, which round numbers of 64 bits. etcdctl 3.5 leaves out `isLearner`, and misspells `clientURLs`.
    private static func hexadecimalJSON(_ response: MemberListResponse, isEtcdctl: Bool) -> JSONValue {
        func text(_ id: UInt64) -> JSONValue { .text(String(id, radix: 16)) }
        let header = response.header ?? ResponseHeader()
        let members = response.members.map { member -> JSONValue in
            .members([
                "ID": text(member.id), "name": .text(member.name),
                "peerURLs": .array(member.peerURLs.map(JSONValue.text)),
                isEtcdctl ? "clientURLS" : "clientURLs": .array(member.clientURLs.map(JSONValue.text)),
                "isLearner": member.isLearner && !isEtcdctl ? .flag(true) : nil,
            ])
        }
        return .members([
            "header": .members([
                "cluster_id": text(header.clusterID), "member_id": text(header.memberID),
                "raft_term": .unsigned(header.raftTerm),
            ]),
            "members": .array(members),
        ])
    }
}
