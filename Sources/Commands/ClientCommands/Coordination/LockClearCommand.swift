#if Mutations
    internal import Mutations
#endif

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
            if delays.found.isEmpty { try await requireNoHolder(besides: fences, client) }
            try await clear(delays, client)
        }.run(in: context)
    }

    private func requireNoHolder(besides own: [FencingToken], _ client: HoldfastClient) async throws {
        var request = InspectRequest()
        (request.name, request.exact, request.linearizable) = (Array(name.utf8), true, true)
        let listing: LockListing = try await client.inspect(.inspectLocks, request)
        let holders = listing.locks.flatMap(\.entries).filter {
            $0.held && $0.lease != 0 && $0.mode != ListedLockEntry.otherKey
        }
        guard let holder = holders.first, !holders.contains(where: { own.map(\.number).contains($0.token) }) else {
            return
        }
        #if Mutations
            if hasMutation(.clearsHeldLock) { return }
        #endif
        let label = String(decoding: VisibleText.key(holder.label), as: UTF8.self)
        throw CommandError(
            """
            lock \(name) is held\(label.isEmpty ? "" : " by \(label)"), and --clear ends only the times of former holders. \
            Stop the holder, or end its session with `holdfast lease revoke \(LeaseID(holder.lease))`, and then clear the lock.
            Nothing was changed.
            """)
    }

    private func clear(_ delays: NameDelays, _ client: HoldfastClient) async throws {
        // With nothing to clear, the delay may be one that this user cannot see.
        let isUnseen = delays.denialOfElection != nil && !delays.isLockHeld
        let unseen = isUnseen ? [client.lockName(ofElection: Key(name))] : []
        let locks = delays.found.map(\.lock)
        for lock in locks.isEmpty ? [name] + unseen : locks {
            var request = KeepLockRequest()
            request.name = lock
            do throws(HoldfastError) {
                _ = try await client.change(.locksKeep, request)
            } catch {
                guard lock != name, delays.denialOfLock != nil || locks.contains(name) else { throw error }
                throw CommandError(error, after: "the lock was cleared", "An election of this name was not.")
            }
        }
    }
}
