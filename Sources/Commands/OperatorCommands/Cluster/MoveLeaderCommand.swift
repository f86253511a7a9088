package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// `move-leader`: transfers leadership to another member.
package struct MoveLeaderCommand: ResponseCommand {
    package static let entry = CommandEntry(
        "move-leader", ["MEMBER"], "transfer leadership to another member", details: "MEMBER is an ID or a name.",
        examples: [.init("move-leader m2", "before you stop the leader for maintenance")]
    ) { line throws(UsageError) in MoveLeaderCommand(member: line.words[0]) }

    /// A member ID or name.
    let member: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let members = try await context.withClient { try await $0.members() }
        let target = try MemberChangeCommand.find(member, among: members)
        let survey = EndpointSurvey(context: context)
        // Includes all members, because only the leader accepts the request, and it may not be among the given endpoints.
        // A single address may be a gateway, where each connection reaches another member.
        let given = survey.given
        let endpoints = (given.count == 1 ? members.map { _ in given[0] } : given) + members.flatMap(\.clientURLs)
        let cluster = try await survey.clusterOfMajority()
        let leader = await survey.first(of: endpoints, where: { $0.leader == $0.id }) { client throws(HoldfastError) in
            try await client.requireMember(of: cluster)
            return try await client.status()
        }
        guard let leader, let id = leader.content?.id else {
            throw CommandError(
                "no leader found at \(context.options.endpoints.joined(separator: ", ")). Nothing was changed.")
        }
        let response = try await transfer(
            to: target.number, at: leader.endpoint, connections: 4 * members.count, survey.context)
        try context.show(
            response, Lines("Leadership transferred from \(id) to \(target)"),
            table: TextTable(["from", "to"], [["\(id)", "\(target)"]]))
        return .done
    }

    private func transfer(to target: UInt64, at endpoint: String, connections: Int, _ context: CommandContext)
        async throws -> MoveLeaderResponse
    {
        do {
            return try await context.withClient(of: [endpoint]) { client in
                do throws(HoldfastError) {
                    return try await client.change(.moveLeader, MoveLeaderRequest(targetID: target))
                } catch {
                    // etcd's text speaks of a timeout, whatever the cause.
                    guard error.etcdError == .leaderTransferTimeout,
                        let overview = try? await TopCommand.overview(client)
                    else { throw error }
                    let causes =
                        overview.members.compactMap(\.absence) + overview.findings.map { VisibleText.cell($0.text) }
                    throw CommandError((["\(ErrorText(error, changesData: true))"] + causes).joined(separator: "\n"))
                }
            }
        } catch let error as HoldfastError where error.etcdError == .notLeader && connections > 1 {
            return try await transfer(to: target, at: endpoint, connections: connections - 1, context)
        }
    }
}
