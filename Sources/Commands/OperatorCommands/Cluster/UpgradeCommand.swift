package import CommandCore
internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// `upgrade status` and `upgrade finish`: shows and raises the feature level of the cluster.
package struct UpgradeCommand: ClientCommand {
    package static let group = CommandEntry(
        group: "upgrade", "finish a rolling upgrade",
        [
            CommandEntry(
                "status", [], "show the feature level of the cluster and of each member",
                details:
                    "A member's level says which features its release supports. The cluster uses only the features up to the cluster's level.",
                examples: [.init("upgrade status", "which members are left to upgrade")]
            ) { line throws(UsageError) in UpgradeCommand(finishes: false) },
            CommandEntry(
                "finish", [], "enable the features of the new release; this cannot be undone",
                details: """
                    Until then the cluster stores nothing that the older release cannot read, and members can go back to it.
                    Fails if a member ran an older release than the others when it last reached the leader.
                    """,
                examples: [.init("upgrade finish", "after the last member, once the new release has proved itself")]
            ) { line throws(UsageError) in UpgradeCommand(finishes: true) },
        ])

    let finishes: Bool

    package func run(in context: CommandContext) async throws -> ExitCode {
        // A member of the older release would finish at its own level, which cannot be undone.
        if finishes, let status = try? await UpgradeCommand(finishes: false).ask(context),
            case let levels = Set(status.members.map(\.featureLevel)), levels.allSatisfy({ $0 > status.featureLevel })
        {
            guard levels.count <= 1 else {
                throw CommandError("the upgrade is not finished: \(Self.summary(of: status))\nNothing was changed.")
            }
            guard levels.allSatisfy({ $0 >= Command.featureLevel }) else { throw Self.membersAreOlder }
        }
        let response: UpgradeResponse
        do {
            response = try await ask(context)
        } catch let error as HoldfastError where error.code == .unsupported {
            throw CommandError(
                "the server at these endpoints has no feature levels: it is etcd, or needs an upgrade to this release. Nothing was changed."
            )
        } catch let error as HoldfastError where finishes {
            let isCertain = [.failedPrecondition, .permissionDenied, .staleToken].contains(error.code)
            let effect =
                isCertain
                ? "Nothing was changed."
                : "The level may have been raised, or may still be: run the command again, and take no member back."
            throw CommandError("\(error.codeAndMessage)\n\(effect)")
        }
        // A member of the older release finishes at its own level.
        if finishes, response.members.contains(where: { $0.featureLevel > response.featureLevel }) {
            throw CommandError("the upgrade is not finished: \(Self.summary(of: response))")
        }
        if finishes, response.featureLevel < Command.featureLevel { throw Self.membersAreOlder }
        let members = response.members.map { [String($0.id, radix: 16), $0.memberName, "\($0.featureLevel)"] }
        try context.show(
            Lines([Self.summary(of: response)] + members.map { "\($0[0]), \($0[1]), supports level \($0[2])" }),
            json: Self.json(of: response), table: TextTable(["id", "name", "supports level"], members))
        return .done
    }

    private static let membersAreOlder = CommandError(
        "no member runs the release of this command, which has feature level \(Command.featureLevel). Upgrade the members first, or finish with the `holdfast` of their release.\nNothing was changed."
    )

    /// Both calls are safe to retry.
    private func ask(_ context: CommandContext) async throws -> UpgradeResponse {
        try await context.withClient {
            guard finishes else { return try await $0.ask(.upgradeStatus, UpgradeRequest()) }
            return try await $0.changeRepeatably(.upgradeFinish, UpgradeRequest())
        }
    }

    private static func summary(of response: UpgradeResponse) -> String {
        let newest = response.members.map(\.featureLevel).max() ?? 0
        let older = response.members.filter { $0.featureLevel < newest }.map {
            $0.memberName.isEmpty ? String($0.id, radix: 16) : $0.memberName
        }
        let belowFloor = response.members.filter { (1..<UInt64(CommandSet.floor)).contains($0.featureLevel) }.map(
            \.memberName)
        let advice =
            if response.featureLevel < CommandSet.floor, !belowFloor.isEmpty {
                "members of this release serve no clients below level \(CommandSet.floor); upgrade or remove: \(belowFloor.joined(separator: ", "))"
            } else if response.featureLevel >= newest, !older.isEmpty {
                "not started with a release that has it: \(older.joined(separator: ", "))"
            } else if response.featureLevel >= newest {
                "no upgrade is in progress"
            } else if older.isEmpty {
                "all members are upgraded; `holdfast upgrade finish` raises it to \(newest)"
            } else {
                "left to upgrade: \(older.joined(separator: ", "))"
            }
        return "feature level \(response.featureLevel): \(advice)"
    }

    private static func json(of response: UpgradeResponse) -> JSONValue {
        let members: [JSONValue] = response.members.map {
            .object([
                ("id", .text(String($0.id, radix: 16))), ("name", .text($0.memberName)),
                ("feature_level", .number(Int64(clamping: $0.featureLevel))),
            ])
        }
        return .object([
            ("feature_level", .number(Int64(clamping: response.featureLevel))), ("members", .array(members)),
        ])
    }
}
