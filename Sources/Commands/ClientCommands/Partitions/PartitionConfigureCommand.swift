internal import Holdfast

/// `partition configure`: creates a group or changes its settings.
struct PartitionConfigureCommand: ClientCommand {
    private static let partitions = Flag(
        "partitions", .number(in: 1...16_384),
        "number of partitions, 1 to 16384; required for a new group; only --split changes it later")
    private static let boundaries = Flag(
        "boundaries", .list("KEY,…"),
        "make partitions key ranges instead of hashes: the second partition begins at the first KEY, and so on; fixed after creation"
    )
    private static let assignor = Flag<PartitionSettings.Assignor>(
        "assignor", .choice { "\($0)" },
        "how partitions are assigned (default: sticky, which balances them with few moves)")
    private static let balance = Flag<PartitionSettings.Balance>(
        "balance", .choice { "\($0)" },
        "divide the number of partitions evenly, or the load that members report (default: count)")
    private static let splits = Flag("split", "with --balance load: split hot partitions, and merge cold neighbours")
    private static let round = Flag(
        "round", .time(.seconds, in: 1...3_600), "with --balance load: time between two plans, 1s to 1h (default: 30s)")
    private static let approval = Flag<PartitionSettings.Approval>(
        "approval", .choice { "\($0)" }, "which moves wait for `partition approve` (default: none)")
    private static let movesMax = Flag(
        "moves-max", .number(in: 0...16_384),
        "maximum number of partitions that move at the same time; 0 removes the limit")
    private static let isPaused = Flag("pause", "stop moving partitions between live members; --pause=false resumes")
    private static let cordoned = Flag(
        "cordon", .names("MEMBER,…"), "assign no new partitions to these members; they keep their current ones")
    private static let draining = Flag("drain", .names("MEMBER,…"), "move all partitions away from these members")
    private static let pins = Flag("pins", .pins, "assign these partitions to a member as long as it is in the group")
    private static let standbys = Flag(
        "standbys", .number(in: 0...4), "number of standby members for each partition, 0 to 4 (default: 0)")
    private static let note = Flag("note", .text("TEXT"), "comment that `partition show` prints")

    static let entry = CommandEntry(
        "configure", ["GROUP"], "create a group, or change its settings",
        details: "Settings that are not given do not change; \"\" empties a list.",
        flags: [
            partitions, boundaries, assignor, balance, splits, round, approval, movesMax, isPaused, cordoned, draining,
            pins, standbys, note,
        ],
        examples: [
            .init("partition configure orders --partitions 64", "create the group"),
            .init("partition configure orders --balance load --split", "follow the load that the members report"),
            .init("partition configure orders --drain worker-7 --note 'new disks'", "before you stop worker-7"),
            .init(
                "partition configure orders --cordon worker-9",
                "replace worker-7 by worker-9, step 1: worker-9 joins without partitions"),
            .init(
                "partition configure orders --cordon '' --drain worker-7",
                "step 2: worker-9 gets its share of the partitions of worker-7, with the default assignor"),
            .init(
                "partition configure orders --approval rebalancing",
                "moves that only balance the group need an approval"),
        ]
    ) { line throws(UsageError) in try PartitionConfigureCommand(line) }

    let group: String
    /// The number of partitions; nil if it is not given.
    let count: Int?
    let change: @Sendable (inout PartitionSettings) throws(CommandError) -> Void

    var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        group = line.words[0]
        let boundaries = try line.value(of: Self.boundaries)?.map { text throws(UsageError) in try line.bytes(text) }
        count = try line.value(of: Self.partitions) ?? boundaries.map { $0.count + 1 }
        let (assignor, approval) = (try line.value(of: Self.assignor), try line.value(of: Self.approval))
        let (movesMax, isPaused) = (try line.value(of: Self.movesMax), try line.value(of: Self.isPaused))
        let (cordoned, draining) = (try line.value(of: Self.cordoned), try line.value(of: Self.draining))
        let (pins, standbys) = (try line.value(of: Self.pins), try line.value(of: Self.standbys))
        let note = try line.value(of: Self.note)
        let (balance, splits) = (try line.value(of: Self.balance), try line.value(of: Self.splits))
        let round = try line.value(of: Self.round).map { Duration.seconds($0) }
        change = { [count] settings throws(CommandError) in
            settings.balance = balance ?? settings.balance
            let isByLoad = settings.balance == .load
            if !isByLoad, splits == true || round != nil {
                throw CommandError("--split and --round require --balance load")
            }
            if isByLoad, assignor != nil { throw CommandError("--assignor requires --balance count") }
            settings.splits = isByLoad && splits ?? settings.splits
            settings.round = isByLoad ? round ?? settings.round : nil
            settings.partitions = count ?? settings.partitions
            settings.boundaries = boundaries?.map { Key($0) } ?? settings.boundaries
            settings.assignor = assignor ?? settings.assignor
            settings.approval = approval ?? settings.approval
            if let movesMax { settings.movesMax = movesMax == 0 ? nil : movesMax }
            settings.isPaused = isPaused ?? settings.isPaused
            settings.cordoned = cordoned ?? settings.cordoned
            settings.draining = draining ?? settings.draining
            settings.pins = pins ?? settings.pins
            settings.standbys = standbys ?? settings.standbys
            settings.note = note ?? settings.note
        }
    }

    func run(in context: CommandContext) async throws -> ExitCode {
        try await ChangeCommand("OK") { client in
            let group = client.partitions(of: group)
            let known: PartitionTable?
            do {
                known = try await group.table()
            } catch let error as HoldfastError where error.code == .notFound {
                known = nil
            }
            guard var settings = try known?.settings ?? count.map({ PartitionSettings(partitions: $0) }) else {
                throw CommandError("group \(self.group) does not exist. To create it, add --partitions N")
            }
            let before = settings
            try change(&settings)
            try await group.configure(settings, replacingThoseOf: known)
            if settings.balance == .load, before.assignor != .sticky {
                context.note(
                    "--balance load replaces --assignor \(before.assignor): give that again with --balance count")
            }
            context.noteDropped(from: before.draining, by: settings.draining, "drained")
            context.noteDropped(from: before.cordoned, by: settings.cordoned, "cordoned")
            let pinned = [before, settings].map { $0.pins.flatMap(\.partitions).map { "\($0)" } }
            context.noteDropped(from: pinned[0], by: pinned[1], "pinned")
        }.run(in: context)
    }
}

extension CommandContext {
    /// A flag replaces its whole list, where people may expect it to add to that.
    func noteDropped(from old: [String], by new: [String], _ state: String) {
        let dropped = Set(old).subtracting(new).sorted()
        guard !new.isEmpty, !dropped.isEmpty else { return }
        note(
            "the list was replaced, so these are no longer \(state): \(VisibleText.cell(dropped.joined(separator: ", ")))"
        )
    }
}

extension FlagValueType where Value == [PartitionSettings.Pin] {
    /// For example `0-15=worker-1,16=worker-2`.
    fileprivate static let pins = Self(placeholder: "N-N=MEMBER,…", allowed: "a list such as 0-15=worker-1,16=worker-2")
    { text in
        var pins: [PartitionSettings.Pin] = []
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
