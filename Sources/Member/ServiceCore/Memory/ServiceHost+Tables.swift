package import Coordination
internal import Determinism
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Raft
internal import Reactor
internal import Replica

/// How full a table is that all users share.
public struct TableUsage: Hashable, Sendable {
    public var name: String
    public var entries: Int
    /// Nil if only the memory or a size limits it.
    public var limit: Int?
}

/// The tables that all users share: no user can fill one for the others, and root can empty each.
extension ServiceHost {
    /// The user of a call; nil while authentication is off.
    package func user(of call: Call) throws(RequestError) -> UserName? {
        isAuthEnabled ? try principal(of: call)?.user : nil
    }

    /// The memory for each kind of request ID with its results. Together they stay below ``Coordination/ClientRequestLimits/bytesMax``.
    private var clientBytesMax: Int { min(ClientRequestLimits.bytesMax / 4, memory.storeBytesMax / 16) }
    private var nameBytesMax: Int { min(ClientRequestLimits.bytesMax / 4 * 3, memory.storeBytesMax / 8) }

    /// Rejects a new named request ID beyond its user's share. Such a record cannot be evicted for another, because its
    /// request could then be executed again.
    func checkShare(for id: ClientRequestID, _ call: Call) throws(RequestError) {
        guard case .named = id else { return }
        let table = node.state.operations
        let time = node.state.time
        let user = try user(of: call)
        let own = user.map(table.usage)
        if FairShare.admits(1, own: own?.names, total: table.total.names, limit: ClientRequestLimits.namesMax),
            FairShare.admits(1, own: own?.nameBytes, total: table.total.nameBytes, limit: nameBytesMax)
        {
            return
        }
        let stored = node.state.storedID(for: id, of: user ?? UserName(""), at: time)
        guard table.isNew(stored, of: user ?? UserName(""), at: time) else { return }
        throw RequestError(
            RegistryError(
                .limit,
                "this user has its share of the request IDs that the cluster remembers; retry when some have expired, or let them expire sooner",
                current: Int64((own ?? table.total).names)), .wait)
    }

    /// Proposes the removal of idle client IDs if they take too much memory.
    func evictClientIDs() {
        guard memory.state.clientIDs > clientBytesMax, !isEvicting else { return }
        isEvicting = true
        let command = Command.policy(.reclaim(.clientIDs(bytesKept: UInt64(clientBytesMax / 8 * 7))))
        submit(.write(command: command.encode()), usesReserve: true) { [unowned self] _ in isEvicting = false }
    }

    /// Proposes the removal of expired request IDs. Only log entries about request IDs remove them, and a full table
    /// admits no such entry. Call this about once a second.
    func expireRequestIDs() {
        guard node.raft.isLeader,
            node.state.operations.hasExpiredNames(at: node.clusterTime(at: loop.now), behind: 10_000_000_000)
        else { return }
        propose(.policy(.reclaim(.expiredRequestIDs)))
    }

    func clear(_ request: ClearTableRequest, _ call: Call) throws(RequestError) {
        let user = request.user.isEmpty ? nil : UserName(request.user)
        let tables: [String: Reclaim.Table] = [
            "client-ids": .clientIDs, "request-ids": .requestIDs, "tokens": .tokens, "audit": .audit, "fences": .fences,
            "sequences": .sequences, "registry-history": .registryHistory,
        ]
        if tables[request.table] == .tokens {
            guard case .simple = tokenIssuer else {
                throw RequestError(
                    .failedPrecondition,
                    "holdfast: JSON web tokens are not stored; to end them, change the password or replace the signing key"
                )
            }
        }
        if let table = tables[request.table], ![.audit, .registryHistory].contains(table) || user == nil {
            return try write(.policy(.reclaim(.clear(table, of: user))), call)
        }
        guard request.table == "waiting-calls" else {
            throw RequestError(
                .invalidArgument,
                "holdfast: table must be client-ids, request-ids, tokens, waiting-calls, fences or sequences, or audit or registry-history without a user"
            )
        }
        clearWaits(of: user)
        call.respond(HoldfastResponse.headerAlone(header()))
    }

    public var tables: [TableUsage] {
        let state = node.state
        return [
            TableUsage(name: "client-ids", entries: state.operations.clientCount, limit: state.clientIDsMax),
            TableUsage(name: "request-ids", entries: state.operations.nameCount, limit: ClientRequestLimits.namesMax),
            TableUsage(name: "tokens", entries: state.auth.tokenCount, limit: AuthLimits.tokensMax),
            TableUsage(name: "audit", entries: state.audit.ranges.reduce(0) { $0 + $1.count }),
            TableUsage(name: "feeds", entries: state.view.count(.prefix(FeedPosition.prefix))),
        ] + waitingCalls
    }

    private var waitingCalls: [TableUsage] {
        WaitKind.allCases.map { TableUsage(name: $0.rawValue, entries: waiting.share(of: $0).total, limit: $0.limit) }
    }

    /// What is counted for the calls of clients. Each count is zero when no client is connected.
    package func usageOfCalls() -> [TableUsage] {
        waitingCalls + [
            TableUsage(name: "watchers", entries: watchers.watcherCount),
            TableUsage(name: "bytes-of-calls", entries: memory.taken[.calls]),
            TableUsage(name: "bytes-of-requests", entries: memory.taken[.requests]),
            TableUsage(name: "bytes-of-responses", entries: memory.taken[.responses]),
            TableUsage(name: "bytes-of-deferred-calls", entries: deferred.share.total),
            TableUsage(name: "batches", entries: services.batches.count),
            TableUsage(name: "bytes-of-writes", entries: room.inFlight),
        ]
    }
}
