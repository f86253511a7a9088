internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// `lock --clear`: ends the minimum times and lock delays of former holders, or the minimum time of the lock under which it runs.
struct LockClearCommand: ClientCommand {
    let name: String

    var changesData: Bool { true }

    func run(in context: CommandContext) async throws -> ExitCode {
        try await ChangeCommand("Former holders no longer keep lock \(name) taken") {
            [fences = context.fences] client in
            let delays = try await NameDelays(name, client)
            if delays.lock.milliseconds + delays.election.milliseconds == 0 {
                try await requireNoHolder(besides: fences, client)
            }
            try await clear(delays, client)
        }.run(in: context)
    }

    private func requireNoHolder(besides own: [FencingToken], _ client: HoldfastClient) async throws {
        let holders = try await client.locks(named: name).queues.flatMap(\.entries).filter {
            $0.listed.held && !$0.isOtherKey
        }
        guard let holder = holders.first, !holders.contains(where: { own.map(\.number).contains($0.listed.token) })
        else { return }
        throw CommandError(
            """
            lock \(name) is held\(holder.label.isEmpty ? "" : " by \(holder.label)"), and --clear ends only the times of former holders. \
            Stop the holder, or take the lock from it with --break, and then clear the lock.
            Nothing was changed.
            """)
    }

    private func clear(_ delays: NameDelays, _ client: HoldfastClient) async throws {
        let isUnknown = delays.lock.milliseconds + delays.election.milliseconds == 0
        let clearsLock = isUnknown || delays.lock.milliseconds > 0
        var request = KeepLockRequest()
        request.name = name
        if clearsLock { _ = try await client.change(.locksKeep, request) }
        // With nothing to clear, the delay may be one that this user cannot see.
        guard delays.election.milliseconds > 0 || isUnknown && delays.election.denial != nil && !delays.lock.hasEntries
        else { return }
        do throws(HoldfastError) {
            try await clearElection(client)
        } catch {
            guard clearsLock else { throw error }
            throw CommandError(error, after: "the lock was cleared", "An election of this name was not.")
        }
    }

    private func clearElection(_ client: HoldfastClient) async throws(HoldfastError) {
        var request = KeepLockRequest()
        request.election = Array(name.utf8)
        _ = try await client.change(.locksKeep, request)
    }
}
