package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import Protobuf

/// `partition evict`: takes its partitions away from a worker that does not release them.
package struct PartitionEvictCommand: ClientCommand {
    static let entry = CommandEntry(
        "evict", ["GROUP", "WORKER"], "remove a worker that hangs, and move its partitions",
        details: """
            The worker's fencing tokens are stale at once, and its lease cannot be renewed. Its partitions move when it has stopped its work, or when the lease has expired.
            It also loses everything else that it holds with that lease, and may join again. To move partitions away from a healthy worker, use `partition configure --drain`.
            """,
        examples: [.init("partition evict orders worker-3", "with a name that `partition members` prints")]
    ) { line throws(UsageError) in PartitionEvictCommand(group: line.words[0], member: line.words[1]) }

    let group: String
    let member: String

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let lease = try await context.withClient { client in
            guard let found = try await client.memberLeases(of: group)[member] else {
                _ = try await client.partitions(of: group).table()
                throw CommandError("group \(group) has no worker \(member).\nNothing was changed.")
            }
            // A worker that is away has stopped its work, and no process would confirm the break.
            return found.isAway ? try await client.endLease(found.lease) : try await client.breakLease(found.lease)
        }
        try context.show(
            Lines("worker \(member): \(lease.sentence)"),
            json: .members([
                "member": .text(member), "lease": .text("\(lease.id)"),
                "remaining_ms": .unsigned(lease.remainingMilliseconds),
            ]),
            table: TextTable(
                ["worker", "lease", "ends within"], [[member, "\(lease.id)", lease.remainingMilliseconds.asSeconds]]))
        return .done
    }
}

extension HoldfastClient {
    /// The leases of a group's workers, by their names.
    func memberLeases(of group: String) async throws(HoldfastError) -> [String: (lease: LeaseID, isAway: Bool)] {
        var leases: [String: (lease: LeaseID, isAway: Bool)] = [:]
        for key in try await list(.prefix(Key("\0holdfast/partition/\(group)/member/"))).content {
            guard let lease = key.lease, let member = try? PartitionMemberMessage(decoding: key.value.bytes) else {
                continue
            }
            leases[member.memberName] = (lease, member.isAway)
        }
        return leases
    }
}
