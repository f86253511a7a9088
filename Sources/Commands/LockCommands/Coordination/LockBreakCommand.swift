internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// `lock --break`: takes a lock away from its holders, or an election from its winner.
struct LockBreakCommand: ClientCommand {
    let name: String

    var changesData: Bool { true }

    func run(in context: CommandContext) async throws -> ExitCode {
        let broken = try await context.withClient { client in
            var broken: [(holder: QueueEntry, lease: BrokenLease)] = []
            for holder in try await holders(client, context) {
                do {
                    if let lease = try await breakLease(of: holder, client) { broken.append((holder, lease)) }
                } catch let error as HoldfastError where !broken.isEmpty {
                    let leases = broken.map { "\($0.lease.id)" }.joined(separator: ", ")
                    throw CommandError(error, after: "these leases were broken: \(leases)", "Run the command again.")
                }
            }
            return broken
        }
        guard !broken.isEmpty else {
            throw CommandError("the holder of \(name) lost or released it meanwhile.\nNothing was changed.")
        }
        try context.show(
            Lines(broken.map { "\(name)\($0.holder.byLabel): \($0.lease.sentence)" }),
            json: .members([
                "name": .text(name),
                "broken": .array(
                    broken.map {
                        .members([
                            "token": .number($0.holder.listed.token), "lease": .text("\($0.lease.id)"),
                            "label": .text(String(decoding: $0.holder.listed.label, as: UTF8.self)),
                            "remaining_ms": .unsigned($0.lease.remainingMilliseconds),
                        ])
                    }),
            ]),
            table: TextTable(
                ["token", "lease", "ends within", "label"],
                broken.map {
                    [
                        "\($0.holder.listed.token)", "\($0.lease.id)", $0.lease.remainingMilliseconds.asSeconds,
                        $0.holder.label,
                    ]
                }))
        return .done
    }

    /// The holders of the lock, or the winner of the election if the lock has none. Holders with a broken lease count, so that a second run does not
    /// go on to the election.
    private func holders(_ client: HoldfastClient, _ context: CommandContext) async throws -> [QueueEntry] {
        let queues = try await client.locks(named: name).queues
            .map { $0.entries.filter { !$0.isOtherKey && ($0.listed.held || $0.listed.broken) } }.filter { !$0.isEmpty }
        guard let holders = queues.first else {
            throw CommandError(
                "\(name) has no holder or winner that this user may see. To end a delay, use --clear.\nNothing was changed."
            )
        }
        for other in queues.dropFirst().joined() {
            context.note(
                "note: an election has this name too. To remove its winner, use `holdfast lease revoke \(other.lease)`."
            )
        }
        var leases: Set<LeaseID> = []
        return holders.filter { leases.insert($0.lease).inserted }
    }

    /// Nil if the holder has gone. Its token protects a lease that has released the lock since, and is used for other work.
    private func breakLease(of holder: QueueEntry, _ client: HoldfastClient) async throws -> BrokenLease? {
        let tokens = holder.listed.broken ? [] : [holder.listed.fence].compactMap { FencingToken($0) }
        do {
            return try await withFencingTokens(tokens) {
                try await client.breakLease(holder.lease)
            }
        } catch let error as HoldfastError where error.code == .staleToken || error.code == .notFound {
            // The error may be about a token in HOLDFAST_FENCE, and not about the holder's. So check whether the holder is still there.
            let entries = try await client.locks(named: name).queues.flatMap(\.entries)
            guard !entries.contains(where: { $0.listed.token == holder.listed.token && $0.listed.held }) else {
                throw error
            }
            return nil
        }
    }
}
