package import CommandCore
internal import Coordination
internal import Holdfast
internal import HoldfastAPI

/// `partition configure`: creates a group or changes its settings.
package struct PartitionConfigureCommand: ClientCommand {
    private static let partitions = Flag(
        "partitions", .number(in: 1...16_384),
        "number of partitions, 1 to 16384; required for a new group; only --split changes it later")
    private static let boundaries = Flag(
        "boundaries", .list("KEY,…"),
        "make partitions key ranges instead of hashes: the second partition begins at the first KEY, and so on; fixed after creation"
    )
    private static let assignor = Flag<Holdfast.PartitionSettings.Assignor>(
        "assignor", .choice { "\($0)" },
        "how partitions are assigned (default: sticky, which balances them with few moves)")
    private static let balance = Flag<Holdfast.PartitionSettings.Balance>(
        "balance", .choice { "\($0)" },
        "divide the number of partitions evenly, or the load that workers report (default: count)")
    private static let splits = Flag("split", "with --balance load: split hot partitions, and merge cold neighbours")
    private static let round = Flag(
        "round", .time(.seconds, in: 1...3_600), "with --balance load: time between two plans, 1s to 1h (default: 30s)")
    private static let approval = Flag<Holdfast.PartitionSettings.Approval>(
        "approval", .choice { "\($0)" }, "which moves wait for `partition approve` (default: none)")
    private static let movesMax = Flag(
        "moves-max", .number(in: 0...16_384),
        "maximum number of partitions that move at the same time; 0 removes the limit")
    private static let isPaused = Flag("pause", "stop moving partitions between live workers; --pause=false resumes")
    private static let cordoned = Flag(
        "cordon", .names("WORKER,…"), "assign no new partitions to these workers; they keep their current ones")
    private static let draining = Flag("drain", .names("WORKER,…"), "move all partitions away from these workers")
    private static let pins = Flag("pins", .pins, "assign these partitions to a worker as long as it is in the group")
    private static let uncordoned = Flag("uncordon", .names("WORKER,…"), "end --cordon for these workers")
    private static let undrained = Flag("undrain", .names("WORKER,…"), "end --drain for these workers")
    private static let unpinned = Flag("unpin", .names("WORKER,…"), "remove the pins of these workers")
    private static let standbys = Flag(
        "standbys", .number(in: 0...4), "number of standby workers for each partition, 0 to 4 (default: 0)")
    private static let note = Flag("note", .text("TEXT"), "comment that `partition show` prints")

    static let entry = CommandEntry(
        "configure", ["GROUP"], "create a group, or change its settings",
        details:
            "Settings that are not given do not change. --cordon, --drain and --pins add to their lists; \"\" empties a list.",
        flags: [
            partitions, boundaries, assignor, balance, splits, round, approval, movesMax, isPaused, cordoned, draining,
            pins, uncordoned, undrained, unpinned, standbys, note,
        ],
        examples: [
            .init("partition configure orders --partitions 64", "create the group"),
            .init("partition configure orders --balance load --split", "follow the load that the workers report"),
            .init("partition configure orders --drain worker-7 --note 'new disks'", "before you stop worker-7"),
            .init(
                "partition configure orders --approval rebalancing",
                "moves that only balance the group need an approval"),
        ]
    ) { line throws(UsageError) in try PartitionConfigureCommand(line) }

    let group: String
    private var update = PartitionUpdateMessage()

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        group = line.words[0]
        var cleared: [PartitionUpdate.Setting] = []
        /// The value of a setting that the flag replaces.
        func value<Value>(of flag: Flag<Value>, _ setting: PartitionUpdate.Setting) throws(UsageError) -> Value? {
            let value = try line.value(of: flag)
            if value != nil { cleared.append(setting) }
            return value
        }
        /// What the flag adds to a list.
        func items<Item>(of flag: Flag<[Item]>, _ setting: PartitionUpdate.Setting) throws(UsageError) -> [Item] {
            let items = try line.value(of: flag)
            if items?.isEmpty == true { cleared.append(setting) }
            return items ?? []
        }
        let boundaries = try value(of: Self.boundaries, .boundaries)?.map { text throws(UsageError) in
            Key(try line.bytes(text))
        }
        var settings = Holdfast.PartitionSettings(
            partitions: try line.value(of: Self.partitions) ?? boundaries.map { $0.count + 1 } ?? 0)
        settings.boundaries = boundaries ?? []
        settings.balance = try line.value(of: Self.balance) ?? .count
        if try line.value(of: Self.balance) == .count { cleared.append(.balance) }
        settings.assignor = try value(of: Self.assignor, .assignor) ?? .sticky
        guard settings.balance == .count || settings.assignor == .sticky else {
            throw line.problem("--assignor requires --balance count")
        }
        settings.approval = try value(of: Self.approval, .approval) ?? .none
        settings.movesMax = try value(of: Self.movesMax, .movesMax)
        settings.isPaused = try value(of: Self.isPaused, .paused) ?? false
        settings.standbys = try value(of: Self.standbys, .standbys) ?? 0
        settings.note = try value(of: Self.note, .note) ?? ""
        settings.splits = try value(of: Self.splits, .split) ?? false
        settings.round = try value(of: Self.round, .roundSeconds).map { .seconds($0) }
        settings.cordoned = try items(of: Self.cordoned, .cordoned)
        settings.draining = try items(of: Self.draining, .draining)
        settings.pins = try items(of: Self.pins, .pins)
        (update.settings, update.clear) = (settings.message, cleared.map(\.rawValue))
        update.uncordon = try line.value(of: Self.uncordoned) ?? []
        update.undrain = try line.value(of: Self.undrained) ?? []
        update.unpin = try line.value(of: Self.unpinned) ?? []
        if let member = update.uncordon.first(where: settings.cordoned.contains)
            ?? update.undrain.first(where: settings.draining.contains)
        {
            throw line.problem("\(UsageError.quoted(member)) is both added to a list and removed from it")
        }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await ChangeCommand("OK") { try await $0.partitions(of: group).update(update) }.run(in: context)
    }
}

extension FlagValueType where Value == [Holdfast.PartitionSettings.Pin] {
    /// For example `0-15=worker-1,16=worker-2`.
    fileprivate static let pins = Self(placeholder: "N-N=WORKER,…", allowed: "a list such as 0-15=worker-1,16=worker-2")
    { text in
        var pins: [Holdfast.PartitionSettings.Pin] = []
        for part in FlagValueType<[String]>.names("").read(text) ?? [] {
            let sides = part.split(separator: "=", maxSplits: 1)
            let numbers = sides.first?.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) } ?? []
            guard sides.count == 2, (1...2).contains(numbers.count), let first = numbers[0],
                let last = numbers[numbers.count - 1], first <= last
            else { return nil }
            pins.append(.init(first...last, to: String(sides[1])))
        }
        return pins
    }
}
