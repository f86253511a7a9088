package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `alarm list` and `alarm disarm`: lists and clears alarms.
package struct AlarmCommand: ResponseCommand {
    private static let isForced = Flag(
        "force",
        "also clear a CORRUPT alarm that an operator or `migrate` has raised; only if no other cluster has taken over the data"
    )

    package static let group = CommandEntry(
        group: "alarm", "list and clear alarms (NOSPACE, CORRUPT)",
        [
            CommandEntry(
                "list", [], "list active alarms",
                details: """
                    NOSPACE: the store has reached --quota-backend-bytes. Writes fail, reads still work.
                    CORRUPT: the data of a member differs from that of the others. That member serves no clients.
                    """,
                examples: [.init("alarm list", "no output means no alarm")]
            ) { line throws(UsageError) in AlarmCommand(mustDisarm: false) },
            CommandEntry(
                "disarm", [], "clear alarms",
                details:
                    """
                    Remove the cause first. NOSPACE: delete keys with `del` and old revisions with `compaction`, or raise --quota-backend-bytes.
                    CORRUPT: remove the member with `member remove`, and add it again with an empty data directory; that ends its alarm.
                    While a CORRUPT alarm is active, the command changes nothing and fails.
                    """,
                flags: [isForced],
                examples: [.init("alarm disarm", "also prints the alarms that were active")]
            ) { line throws(UsageError) in AlarmCommand(mustDisarm: true, isForced: try line.has(isForced)) },
        ])

    let mustDisarm: Bool
    var isForced = false

    package var changesData: Bool { mustDisarm }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: AlarmResponse = try await context.withClient { client in
            let found: AlarmResponse = try await client.ask(.alarm, AlarmRequest())
            guard mustDisarm else { return found }
            let corrupt = found.alarms.filter { $0.alarm == .corrupt }
            // etcdctl has no --force.
            let mayClear = corrupt.isEmpty || isForced || context.dialect == .etcdctl
            guard mayClear else { throw Self.corruptAlarm }
            var all = found
            // CORRUPT alarms come first: a member may reject clearing them, and the other alarms must then stay too.
            for (place, alarm) in (corrupt + found.alarms.filter { $0.alarm != .corrupt }).enumerated() {
                let request = AlarmRequest(action: .deactivate, memberID: alarm.memberID, alarm: alarm.alarm)
                do throws(HoldfastError) {
                    all.header = try await client.change(.alarm, request).header
                } catch {
                    guard place > 0 else { throw error }
                    throw CommandError(
                        error, after: "some alarms were cleared", "`holdfast alarm list` shows the others.")
                }
            }
            if context.dialect == .etcdctl { all.header = nil }
            return all
        }
        // Each line ends with a space, as in etcdctl.
        try context.show(
            response, Lines(response.alarms.map { "memberID:\($0.memberID) alarm:\($0.alarm.name) " }),
            adding: [("alarms", .array([]))], changing: { Self.withNames(of: response.alarms, in: $0) },
            table: TextTable(
                ["member", "alarm"], response.alarms.map { [String($0.memberID, radix: 16), $0.alarm.name] }))
        return .done
    }

    private static let corruptAlarm = CommandError(
        """
        a CORRUPT alarm is active. If the members' data differs, `holdfast check` names the member to replace. \
        If the alarm stops writes for a move, clearing it could leave two clusters that accept writes: \
        use `holdfast migrate --abort`, or add --force once the other cluster is gone.
        Nothing was changed.
        """)

    /// Replaces the numbers of alarms by names, which holdfast's JSON has instead.
    private static func withNames(of alarms: [AlarmMember], in json: JSONValue) -> JSONValue {
        guard case .object(let members) = json else { return json }
        let named = JSONValue.array(of: alarms) {
            .members(["memberID": $0.memberID == 0 ? nil : .unsigned($0.memberID), "alarm": .text($0.alarm.name)])
        }
        return .object(members.map { ($0.name, $0.name == "alarms" ? named : $0.value) })
    }
}

extension Alarm.Kind {
    /// The name in etcd's API.
    var name: String {
        switch self {
        case .noSpace: "NOSPACE"
        case .corrupt: "CORRUPT"
        case .other(let number): "\(number)"
        }
    }
}
