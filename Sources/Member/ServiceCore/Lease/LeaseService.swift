internal import Bytes
package import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import LinuxSystem
package import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// etcdserverpb.Lease.
package final class LeaseService: Service {
    unowned let member: ServiceHost
    var keepAlives = KeepAliveStreams()
    var renewers = LeaseRenewers()
    private var tokenClears = 0
    private var shares = LeaseShares()

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.leaseGrant, grant), .opening(.leaseKeepAlive, openKeepAlives),
            Route(.leaseRevoke, revoke),
            Route(.leaseTimeToLive) { [self] request, call throws(RequestError) in
                let respond = { [unowned self] () throws(RequestError) in
                    try respondTimeToLive(LeaseID(request.id), withKeys: request.keys, call)
                }
                if request.keys { member.list(call, respond) } else { member.read(call, respond) }
            },
            Route(.leaseLeases) { [self] _, call throws(RequestError) in
                member.list(call) { [unowned self] () throws(RequestError) in try respondLeases(call) }
            },
        ]
    }

    private func grant(_ request: LeaseGrantRequest, _ call: Call) throws(RequestError) {
        let seconds = UInt64(clamping: request.ttl)
        guard seconds <= TimeToLive.millisecondsMax / 1_000 else { throw RequestError(EtcdError.leaseTTLTooLarge) }
        let requested = call.number(of: Self.timeToLiveField).map { TimeToLive(milliseconds: $0) }
        guard requested != nil || !call.has(Self.timeToLiveField) else {
            throw RequestError(
                .invalidArgument, "holdfast: holdfast-lease-ttl-milliseconds must be one number, in decimal digits")
        }
        let lease = request.id == 0 ? unusedID() : LeaseID(request.id)
        let grant = Command.grantLease(lease, max(requested ?? TimeToLive(seconds: seconds), timeToLiveMin))
        try noteGrant(of: lease, call)
        try member.write(grant, requested: request, call) { [unowned member] outcome throws(RequestError) in
            guard case .grantLease(let id, let timeToLive) = try outcome.success() else {
                throw member.unexpected("a grant has the result of another command")
            }
            let fence = member.node.state.leases[id].map {
                ConditionsText.text("lease", Array(String(id.rawValue, radix: 16).utf8), token: Int64($0.generation))
            }
            let response = EtcdResponse.grantLease(id, timeToLive, member.header(outcome.revision))
            call.respond(response.encoded(), again: outcome.replay, fence: fence)
        }
    }

    /// Prepares the grant of a lease by another command. Returns its TTL.
    package func admit(_ lease: LeaseID, milliseconds: UInt64, _ call: Call) throws(RequestError) -> TimeToLive {
        guard milliseconds <= TimeToLive.millisecondsMax else { throw RequestError(EtcdError.leaseTTLTooLarge) }
        try noteGrant(of: lease, call)
        return max(TimeToLive(milliseconds: milliseconds), timeToLiveMin)
    }

    private func noteGrant(of lease: LeaseID, _ call: Call) throws(RequestError) {
        try checkShare(for: lease, call)
        if member.isAuthEnabled, member.node.state.leases[lease] == nil, let principal = try member.principal(of: call),
            principal.revision == member.node.state.auth.revision
        {
            renewers.note(lease, of: principal, with: call.token, among: member.node.state.leases)
        }
    }

    private func revoke(_ request: LeaseRevokeRequest, _ call: Call) throws(RequestError) {
        guard request.id != 0 else { throw RequestError(EtcdError.leaseNotFound) }
        let lease = LeaseID(request.id)
        guard let renewer = renewerWithoutLogin(of: lease, call) else {
            try member.requireTopicsOfConsumers(of: lease, call)
            return try member.write(.revokeLease(lease), call)
        }
        try member.checkReliable()
        var envelope = CommandEnvelope(.revokeLease(lease))
        envelope.principal = renewer
        member.addOrigin(to: &envelope, of: call)
        try member.propose(envelope.nested, call, .response)
    }

    /// Lets an auth token that still renews a lease after a password change also revoke it. Otherwise the lease's locks
    /// would stay for a TTL.
    ///
    /// The entry is rejected if this member has missed a change of the user.
    private func renewerWithoutLogin(of lease: LeaseID, _ call: Call) -> Principal? {
        guard member.isAuthEnabled, !call.hasConditions, (try? member.principal(of: call)) == nil,
            let login = renewers.login(of: lease, with: call.token), !member.node.state.auth.hasLifeEnded(login)
        else { return nil }
        return Principal(login.user, at: member.node.state.auth.revision)
    }

    /// With authentication, leases may take half of the store's memory.
    package func checkShare(for lease: LeaseID, _ call: Call) throws(RequestError) {
        guard let user = try member.user(of: call), !member.isRetry(call) else { return }
        let limit = member.memory.storeBytesMax / 4 / Self.leaseBytes
        guard !shares.admit(lease, of: user, among: member.node.state.leases, limit: limit) else { return }
        throw RequestError(
            .resourceExhausted,
            "holdfast: this user has its share of the \(limit) leases that fit into memory; revoke some, or let them expire"
        )
    }

    private static let leaseBytes = 192

    package func everySecond() {
        shares.everySecond()
        let clears = member.node.state.tokenClears
        guard tokenClears != clears.count else { return }
        forgetLogins { clears.includes($0.user, after: tokenClears) }
        tokenClears = clears.count
    }

    /// Metadata of a grant: the TTL in milliseconds, instead of the seconds in the request. For leases shorter than a second.
    private static let timeToLiveField = Array("holdfast-lease-ttl-milliseconds".utf8)

    /// The shortest TTL: as in etcd one and a half election timeouts in whole seconds, or the value of `--lease-min-ttl`.
    private var timeToLiveMin: TimeToLive {
        if let milliseconds = member.settings.leaseMinMilliseconds {
            return TimeToLive(milliseconds: UInt64(milliseconds))
        }
        return TimeToLive(seconds: UInt64((member.settings.electionMilliseconds * 3 / 2 + 999) / 1_000))
    }

    /// A random ID above 0 that no lease has. There are so many that two members never pick the same.
    package func unusedID() -> LeaseID {
        while true {
            let lease = LeaseID(Int64(SystemRandom.seed() >> 1))
            if lease != .none, member.node.state.leases[lease] == nil { return lease }
        }
    }

    // MARK: Responses

    private func respondTimeToLive(
        _ lease: LeaseID, withKeys: Bool, _ call: Call
    ) throws(RequestError) {
        let node = member.node
        var response = LeaseTimeToLiveResponse(header: member.header(), id: lease.rawValue, ttl: -1)
        if let found = node.state.leases[lease] {
            let time = node.clusterTime(at: member.loop.now)
            response.ttl = Int64(clamping: (found.deadline - min(found.deadline, time)) / 1_000_000_000)
            response.grantedTTL = found.timeToLive.secondsUp
            if withKeys {
                let attached = node.state.leases.attached
                try member.requirePermission(call) { $0.readError(keysOf: lease, attached, $1) }
                response.keys = SystemKeyspace.outside.flatMap { attached.keys(of: lease, in: $0) }
            }
        }
        call.respond(response.encoded())
    }

    /// Sorted by the time of expiry, the earliest first, as in etcd.
    private func respondLeases(_ call: Call) throws(RequestError) {
        let table = member.node.state.leases
        try member.requirePermission(call) { $0.leaseListError(table.attached, $1) }
        let leases = table.byDeadline.map { LeaseStatus(id: $0.id.rawValue) }
        call.respond(LeaseLeasesResponse(header: member.header(), leases: leases).encoded())
    }
}

extension TimeToLive {
    /// In whole seconds, as in etcd's API: rounded up, so at least one.
    var secondsUp: Int64 { Int64(clamping: (milliseconds + 999) / 1_000) }
}

/// The keepalive streams of this member's clients, and their renewals.
struct KeepAliveStreams {
    /// The TTL of each lease of a batch, or nil for one that does not exist.
    typealias Renewed = (timesToLive: [TimeToLive?], header: ResponseHeader)
    typealias Renewals = RenewalQueue<LeaseStream, Result<Renewed, RequestError>>

    private var streams: [RequestID: LeaseStream] = [:]
    var renewals = Renewals()
    /// When the loop checks the waiting keepalives next.
    var wakes: Instant?

    var ordered: [LeaseStream] { streams.values.sorted { $0.id < $1.id } }

    func stream(_ call: Call) -> LeaseStream? {
        streams.isEmpty ? nil : streams[call.requestID]
    }

    /// Forgets these logins, so that their streams need a valid auth token again.
    func forgetLogins(where isGone: (Principal) -> Bool) {
        for stream in streams.values where stream.login.map(isGone) == true { stream.login = nil }
    }

    mutating func open(_ stream: LeaseStream) { streams[stream.id] = stream }

    mutating func close(_ stream: LeaseStream) {
        stream.end()
        streams[stream.id] = nil
    }
}
