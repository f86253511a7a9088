internal import ChildPrograms
package import CommandCore
internal import Holdfast

/// `partition join`: runs a program for each partition that this worker gets.
package struct PartitionJoinCommand: SupervisingCommand {
    private static let zone = Flag("zone", .text("ZONE"), "availability zone of this worker")
    private static let weight = Flag(
        "weight", .number(in: 1...1_000), "share of the partitions, compared with other workers (default: 1)")
    private static let metadata = Flag(
        "metadata", .text("TEXT"), "text for clients that route requests, such as this worker's address")
    private static let rejoin = Flag(
        "rejoin", .timeLimit,
        "when this command is stopped, its partitions wait this long for a worker with the same NAME (default: 10s, or --ttl if that is less)"
    )

    static let entry = CommandEntry(
        "join", ["GROUP", "NAME"], child: .perhaps, "join a group, and run a program for each partition",
        details: """
            The program runs once for each partition that this worker owns, with
              HOLDFAST_PARTITION         the number of the partition
              HOLDFAST_PARTITION_EPOCH   its fencing token: a number that rises with each owner
              HOLDFAST_FENCE             makes the cluster reject writes of `holdfast` commands
                                         once the partition has moved
              HOLDFAST_LOAD_FILE         a file to which it may write its load: a number, such as requests in a
                                         second, and for --split lines `LOAD KEY` with its hottest keys
              HOLDFAST_PARTITION_BASE    after a split: the initial partition that this one is a part of
              HOLDFAST_PARTITION_START   where that part begins (hexadecimal; empty for the first part)
              HOLDFAST_PARTITION_END     where it ends (empty for the last part)

            When a partition has to move, its program gets SIGTERM, and the next owner starts after the program has ended.
            A program that exits with 0 is not started again while the partition stays. After any other code it is started again, with pauses from 1 to 30 seconds.
            Each running program needs one of this command's open files (ulimit -n), and one further process.

            If another worker has NAME, the command waits for it to leave, and then gets its partitions. So a restart moves no other partition.
            """,
        flags: [
            zone, weight, metadata, rejoin, SupervisedProgram.timeToLiveFlag, SupervisedProgram.graceFlag,
            SupervisedProgram.daemonsFlag,
        ],
        examples: [
            .init("partition join orders worker-1 -- ./process.sh", "work on a share of the partitions until Ctrl-C")
        ]
    ) { line throws(UsageError) in try PartitionJoinCommand(line) }

    private let group: String
    private let member: PartitionMember
    private let rejoinTime: Duration
    private let program: SupervisedProgram

    package var formats: [OutputFormat] { [.simple] }

    init(_ line: ParsedArguments) throws(UsageError) {
        (group, program) = (line.words[0], try SupervisedProgram(line, .repeated))
        rejoinTime = try line.value(of: Self.rejoin) ?? min(program.timeToLive, .seconds(10))
        guard rejoinTime <= .seconds(3_600) else { throw line.problem("--rejoin can be at most 1h") }
        member = PartitionMember(
            line.words[1], metadata: Value(try line.bytes(of: Self.metadata) ?? []),
            zone: try line.value(of: Self.zone) ?? "",
            weight: try line.value(of: Self.weight) ?? 1)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (slots, files) = (ProgramSlots(), context.launcher == nil ? try LoadFiles(context) : nil)
        defer { files?.remove() }
        return try await program.serve(in: context) { runner, client in
            async let _ = files?.report()
            let group = client.partitions(of: group)
            try await group.joinWithSessions(as: member, timeToLive: program.timeToLive, rejoinWithin: rejoinTime) {
                partition, session in
                guard try context.launcher != nil || slots.take() else {
                    throw slots.shortage(partitions: try await group.table().count)
                }
                defer { if context.launcher == nil { slots.release() } }
                let variables = [
                    "HOLDFAST_PARTITION": "\(partition.number)",
                    "HOLDFAST_PARTITION_EPOCH": "\(partition.token.number)",
                    FencingToken.variable: context.fenceText(adding: partition.token),
                    "HOLDFAST_LOAD_FILE": files?.add(partition) ?? "",
                    "HOLDFAST_PARTITION_BASE": "\(partition.range.base)",
                    "HOLDFAST_PARTITION_START": ByteNotation.hex.text(partition.range.start.bytes),
                    "HOLDFAST_PARTITION_END": ByteNotation.hex.text(partition.range.end?.bytes ?? []),
                ]
                defer { files?.remove(partition) }
                try await runner.runUntilDone("partition \(partition.number)", in: session, variables: variables)
            }
        }
    }
}
