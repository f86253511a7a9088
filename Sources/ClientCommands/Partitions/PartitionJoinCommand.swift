internal import Holdfast

/// `partition join`: runs a program for each partition that this member gets.
struct PartitionJoinCommand: ClientCommand {
    private static let zone = Flag("zone", .text("ZONE"), "availability zone of this member")
    private static let weight = Flag(
        "weight", .number(in: 1...1_000), "share of the partitions, compared with other members (default: 1)")
    private static let metadata = Flag(
        "metadata", .text("TEXT"), "text for clients that route requests, such as this member's address")

    static let entry = CommandEntry(
        "join", ["GROUP", "NAME"], child: .perhaps, "join a group, and run a program for each partition",
        details: """
            While another member has NAME, the command waits. The program runs once for each partition that this member owns, with
              HOLDFAST_PARTITION         the number of the partition
              HOLDFAST_PARTITION_EPOCH   its fencing token: a number that rises with each owner
              HOLDFAST_FENCE             makes the cluster reject writes of `holdfast` commands
                                         once the partition has moved
            When a partition has to move, its program gets SIGTERM, and the next owner starts after it has ended. If the cluster does not respond for three quarters
            of --ttl, all programs get SIGTERM, and are killed before others can get their partitions; the member joins again when the cluster is back.
            A program that exits with 0 is not started again while the partition stays. Any other code ends this command, with that code.
            """,
        flags: [zone, weight, metadata, SupervisedProgram.timeToLiveFlag, SupervisedProgram.graceFlag],
        examples: [
            .init("partition join orders worker-1 -- ./process.sh", "work on a share of the partitions until Ctrl-C")
        ]
    ) { line throws(UsageError) in try PartitionJoinCommand(line) }

    private let group: String
    private let member: PartitionMember
    private let program: SupervisedProgram

    var formats: [OutputFormat] { [.simple] }

    init(_ line: ParsedArguments) throws(UsageError) {
        (group, program) = (line.words[0], try SupervisedProgram(line))
        member = PartitionMember(
            line.words[1], metadata: Value(try line.value(of: Self.metadata) ?? ""),
            zone: try line.value(of: Self.zone) ?? "",
            weight: try line.value(of: Self.weight) ?? 1)
    }

    func run(in context: CommandContext) async throws -> ExitCode {
        try await program.serve(in: context) { client in
            try await client.withRenewedSessions(timeToLive: program.timeToLive) { session in
                while try await !work(in: client.partitions(of: group), session, context) {
                    context.note("waiting until the other member with the name \(member.name) has left")
                }
            }
        }
    }

    /// Returns false if the name is taken. After a crash the old session can last longer than its TTL, because a new leader extends leases.
    private func work(in group: PartitionGroup, _ session: Session, _ context: CommandContext) async throws -> Bool {
        do {
            try await session.withPartitions(of: group, as: member) { partition in
                let variables = [
                    "HOLDFAST_PARTITION": "\(partition.number)",
                    "HOLDFAST_PARTITION_EPOCH": "\(partition.token.number)",
                    CommandContext.fenceVariable: context.fenceText(adding: partition.token),
                ]
                try await program.run(in: session, context, variables: variables)
            }
            return true
        } catch let error as HoldfastError {
            guard error.code == .taken else { throw error }
            return false
        }
    }
}
