package import CommandCore
internal import Holdfast
internal import JSON

/// `partition table`: draws the assignment of partitions to workers.
package struct PartitionTableCommand: ClientCommand {
    private static let revision = Flag("rev", .number(in: 1...Int.max), "show the table as it was at this revision")

    static let entry = CommandEntry(
        "table", ["GROUP"], "show the owners, moves, balance and load of a group",
        details: """
            Each character of a bar is one partition, or several in large groups: █ stays, ▒ moves away, ░ arrives. The group is even if each worker has its share by weight,
            give or take one partition. -w table prints a line for each partition with its epoch, the fencing token of its owner.
            If workers report load, a second chart has a bar for the load of each worker, and a column for that of each of its partitions.
            """,
        flags: [revision],
        examples: [
            .init("partition table orders", "as a chart"),
            .init("partition table orders --rev 4711 -w json", "an earlier state, for programs"),
        ]
    ) { line throws(UsageError) in
        PartitionTableCommand(group: line.words[0], revision: try line.value(of: revision).map { Revision(Int64($0)) })
    }

    let group: String
    let revision: Revision?

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (table, plan, loads) = try await context.withClient { client in
            let group = client.partitions(of: group)
            if let revision {
                return (try await group.table(at: revision), nil as PartitionPlan?, nil as PartitionLoads?)
            }
            let table = try await group.table()
            return (
                table, try await table.settings.approval == .none ? nil : group.plan(), try await Self.loads(of: group)
            )
        }
        let (settings, places) = (try table.settings, (0..<table.count).map { table[$0] })
        var lines = PartitionTableText(
            group, members: table.members, places: places, cordoned: settings.cordoned, draining: settings.draining,
            isPaused: settings.isPaused, isByLoad: settings.balance == .load,
            unused: Set(places.indices).subtracting(table.numbers)
        ).lines
        if let loads {
            lines.add("")
            lines.add(
                PartitionLoadText(
                    members: table.members, places: places, loads: loads.byPartition, hotKeys: loads.hotKeys,
                    closed: settings.cordoned + settings.draining
                ).lines)
        }
        try context.show(
            lines, json: Self.json(table, places, loads),
            table: TextTable(
                ["partition", "owner", "epoch", "next"] + (loads == nil ? [] : ["load"]),
                table.numbers.map { number in
                    let (place, load) = (
                        places[number], loads.map { $0.byPartition[number].map(PartitionLoadText.text) ?? "" }
                    )
                    return ["\(number)", place.owner ?? "", "\(place.epoch)", place.nextOwner ?? ""]
                        + (load.map { [$0] } ?? [])
                }))
        if loads == nil, revision == nil, settings.balance == .load, !table.members.isEmpty {
            context.note("no worker reports load: see `holdfast help partition join`")
        }
        if let plan, !plan.moves.isEmpty {
            context.note("\(plan.moves.count) moves wait for approval: holdfast partition plan \(group)")
        }
        return .done
    }

    /// Nil if none are reported.
    private static func loads(of group: PartitionGroup) async throws(HoldfastError) -> PartitionLoads? {
        let loads = try await group.loads()
        return loads.byPartition.isEmpty ? nil : loads
    }

    private static func json(_ table: PartitionTable, _ places: [PartitionAssignment], _ loads: PartitionLoads?)
        -> JSONValue
    {
        .members([
            "header": .header(table.revision), "members": .array(table.members.map(\.json)),
            "partitions": .array(
                places.enumerated().map { number, place in
                    let range = table.range(of: number)
                    let part = range.flatMap { $0.start.bytes.isEmpty && $0.end == nil ? nil : $0 }
                    return .members([
                        "owner": place.owner.map { .text($0) }, "epoch": .number(place.epoch),
                        "next": place.nextOwner.map { .text($0) }, "recalled": place.isBeingRevoked ? .flag(true) : nil,
                        "load": loads?.byPartition[number].map { .fraction($0, places: 3) },
                        "unused": range == nil ? .flag(true) : nil, "base": part.map { .number($0.base) },
                        "start": part.map { .bytes($0.start.bytes) }, "end": part?.end.map { .bytes($0.bytes) },
                    ])
                }),
            "hot_keys": loads.map { loads in
                .array(
                    loads.hotKeys.map {
                        .members([
                            "key": .bytes($0.key.bytes), "partition": .number($0.partition),
                            "load": .fraction($0.load, places: 3),
                        ])
                    })
            },
        ])
    }
}

extension PartitionMember {
    var json: JSONValue { json(lease: nil) }

    func json(lease: String?) -> JSONValue {
        .members([
            "name": .text(name), "weight": .number(weight), "zone": zone.isEmpty ? nil : .text(zone),
            "metadata": metadata.bytes.isEmpty ? nil : .bytes(metadata.bytes), "away": isAway ? .flag(true) : nil,
            "lease": lease.map { .text($0) },
        ])
    }
}
