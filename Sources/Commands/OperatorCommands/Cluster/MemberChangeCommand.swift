package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `member remove`, `promote` and `update`: change one member.
package struct MemberChangeCommand: ResponseCommand {
    private enum Change: Sendable {
        case remove
        case promote
        case update(peerURLs: [String])
    }

    private static let peerURLs = Flag(
        "peer-urls", .text("URL,…"), "new URLs at which the other members reach it; required")

    static let entries = [
        CommandEntry(
            "remove", ["MEMBER"], "remove a member permanently",
            details: "The member stops, and its data cannot be used again. MEMBER is an ID or a name.",
            examples: [.init("member remove m4", "by its name, or by the ID that `member list` prints")]
        ) { line throws(UsageError) in MemberChangeCommand(member: line.words[0], change: .remove) },
        CommandEntry(
            "promote", ["MEMBER"], "make a learner a voter", details: "Fails until the learner has caught up.",
            examples: [.init("member promote m4", "after `member add m4 --learner`")]
        ) { line throws(UsageError) in MemberChangeCommand(member: line.words[0], change: .promote) },
        CommandEntry(
            "update", ["MEMBER"], "change the peer URLs of a member", flags: [peerURLs],
            examples: [
                .init("member update m4 --peer-urls http://10.0.0.5:2380", "then start the member at its new address")
            ]
        ) { line throws(UsageError) in
            guard let urls = try line.value(of: peerURLs) else { throw line.problem("missing --peer-urls") }
            let list = urls.split(separator: ",").map(String.init)
            return MemberChangeCommand(member: line.words[0], change: .update(peerURLs: list))
        },
    ]

    /// A member ID or name.
    private let member: String
    private let change: Change

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await context.withClient { client in
            let members = try await client.members()
            let id = try Self.find(member, among: members)
            switch change {
            case .remove:
                let response: MemberRemoveResponse = try await client.changeMembers(
                    .memberRemove, MemberRemoveRequest(id: id.number))
                try show(response, id, "removed from", context)
            case .promote:
                let response: MemberPromoteResponse = try await client.changeMembers(
                    .memberPromote, MemberPromoteRequest(id: id.number))
                try show(response, id, "promoted in", context)
            case .update(let urls):
                let response: MemberUpdateResponse = try await client.changeMembers(
                    .memberUpdate, MemberUpdateRequest(id: id.number, peerURLs: urls))
                try show(response, id, "updated in", context)
            }
        }
        return .done
    }

    private func show(
        _ response: some PrintableResponse, _ id: Holdfast.MemberID, _ done: String, _ context: CommandContext
    ) throws(OutputClosed) {
        let cluster = MemberAddCommand.id(response.header?.clusterID ?? 0)
        let word = String(done.prefix { $0 != " " })
        try context.show(
            response, Lines("Member \(MemberAddCommand.id(id.number)) \(done) cluster \(cluster)"),
            adding: [("ID", .unsigned(id.number)), ("done", .text(word))],
            table: TextTable(["member", "done"], [["\(id)", word]]))
    }

    /// Finds a member by its name or ID.
    static func find(_ member: String, among members: [Holdfast.Member]) throws(CommandError) -> MemberID {
        // A name may look like an ID. The name then takes precedence, because the user chose it.
        let named = members.filter { $0.name == member && !member.isEmpty }
        let found = named.count == 1 ? named : members.filter { $0.id.description == member.lowercased() }
        if found.isEmpty, named.count > 1 {
            let list = named.map { "\($0.id) (\($0.peerURLs.joined(separator: " ")))" }.joined(separator: ", ")
            throw CommandError(
                "several members are called \(UsageError.quoted(member)), so use an ID: \(list)\nNothing was changed.")
        }
        guard let id = found.first?.id else {
            let names = members.map {
                $0.name.isEmpty ? "\($0.id) (not started, peer URL \($0.peerURLs.joined(separator: " ")))" : $0.name
            }.joined(separator: ", ")
            throw CommandError(
                "member \(UsageError.quoted(member)) does not exist. Members: \(names)\nNothing was changed.")
        }
        return id
    }
}
