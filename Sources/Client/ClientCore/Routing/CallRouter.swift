internal import Bytes
public import Determinism

/// Decides which member gets each call, when a call is retried, and when the client reconnects to a member.
///
///     call ─► waits for a member ─► sent ─► succeeded, or failed permanently ───────────────► settle
///                  ▲                  └─ the member failed, and the call may be retried
///                  └───── after a delay, to another member ◄──┘      deadline passed ────► expire
///
/// The client keeps connections to all members. Writes go to the leader if it is known. All other calls go to the healthiest members in turn.
public struct CallRouter: Sendable {
    public let limits: RouterLimits
    /// False if the owner wants the member that it reaches first, whatever its health.
    let failsOver: Bool
    var members: [MemberLink]
    /// The number of links that are in use.
    public private(set) var linkCount: Int
    var calls: [RoutedCallID: RoutedCall] = [:]
    /// Calls that are not in progress, in the order in which they were queued.
    var waiting: [RoutedCallID] = []
    var random: SplitMix64
    /// The index of the member that got the last call without a preferred member, for round-robin order.
    var lastMember = 0
    var term: UInt64 = 0
    var leader: UInt64 = 0
    var nextPollAt: Instant?
    var nextCheckAt: Instant?
    /// How often the router has recently connected again because no member served, and when it may do so next.
    var reconnects = (count: 0, nextAt: Instant(nanoseconds: 0))

    /// - Parameter seed: randomizes delays, so that not all clients retry at the same time.
    public init(endpoints: Int, limits: RouterLimits = RouterLimits(), failsOver: Bool = true, seed: UInt64) {
        (self.limits, self.failsOver, linkCount) = (limits, failsOver, endpoints)
        members = Array(repeating: MemberLink(), count: endpoints)
        random = SplitMix64(seed: seed)
    }

    public mutating func step(_ input: Input, at now: Instant) -> [Effect] {
        var effects: [Effect] = []
        switch input {
        case .tick: tick(now, &effects)
        case .call(let ticket, let plan):
            calls[ticket] = RoutedCall(plan: plan, beganAt: now)
            check(by: now + limits.checkInterval)
            send(ticket, now, &effects)
        case .withdrawn(let ticket): forget(ticket)
        case .ended(let ticket, let end): ended(ticket, end, now, &effects)
        case .connected(let endpoint): connected(endpoint, now, &effects)
        case .disconnected(let endpoint, let reason): disconnected(endpoint, reason, now)
        case .added(let endpoint): add(endpoint, now, &effects)
        case .removed(let endpoint): (members[endpoint.index].state, linkCount) = (.unused, linkCount - 1)
        case .replaced(let endpoint): abortCalls(at: endpoint.index, &effects) { _ in true }
        case .learned(let endpoint, let member, let leader, let term, let cluster):
            learned(endpoint, member, leader: leader, term: term, cluster: cluster, now)
            leaveFormerLeaders(now, &effects)
        case .reached(let endpoint, let term, let cluster):
            let index = endpoint.index
            guard members[index].identity == nil else { break }
            (members[index].term, members[index].cluster, members[index].leads) = (term, cluster, true)
            leaveFormerLeaders(now, &effects)
        case .probed(let endpoint, let health, let askedAt): probed(endpoint, health, askedAt: askedAt, now, &effects)
        case .heard(let endpoint, let askedAt): heard(endpoint, askedAt: askedAt, now, &effects)
        case .received(let term): if term > self.term, nextPollAt == nil { pollForLeader(now, &effects) }
        }
        return effects
    }

    /// The latest time for the next tick; nil if none is needed.
    public var nextDue: Instant? {
        var due = nextPollAt
        func consider(_ instant: Instant) { due = min(due ?? instant, instant) }
        if let nextCheckAt { consider(nextCheckAt) }
        for member in members {
            if case .resting(let until) = member.state { consider(until) }
            if let probe = probeDue(member) { consider(probe) }
        }
        let canSend = isReached
        for call in waiting.lazy.compactMap({ calls[$0] }) {
            consider(canSend ? min(max(call.notBefore, call.waitsUntil), call.plan.deadline) : call.plan.deadline)
        }
        return due
    }

    /// Whether there is a connection to any member.
    public var isReached: Bool { members.contains(where: \.isReady) }

    public var hasSeveralLinks: Bool { linkCount > 1 }

    /// The members without a connection, each with the reason.
    public var problems: [(endpoint: EndpointID, reason: String)] {
        members.enumerated().compactMap { index, member in
            guard member.state != .unused else { return nil }
            // A member that hangs still accepts TCP connections, so there may be no error yet.
            let reason = member.problem ?? (member.isConnecting ? "no response yet" : nil)
            return reason.map { (EndpointID(index: index), $0) }
        }
    }

    /// The endpoint of the leader, if the leader is known and connected.
    public var leadingEndpoint: EndpointID? {
        guard leader != 0 else { return nil }
        return members.firstIndex { $0.identity == leader && $0.isReady }.map(EndpointID.init)
    }
}

/// The timeouts and retry delays of a ``CallRouter``.
public struct RouterLimits: Hashable, Sendable {
    /// How long a repeatable call waits for one member before it is sent to another. Doubles with each slow attempt.
    public var attemptFor: Duration = .seconds(2)
    /// The base delay before a call is retried. It doubles with each attempt, up to ``pauseMax``.
    public var pause: Duration = .milliseconds(10)
    public var pauseMax: Duration = .milliseconds(500)
    /// The base delay between attempts to connect to a member. It also doubles, up to a maximum.
    public var rest: Duration = .milliseconds(50)
    public var restMax: Duration = .seconds(2)
    /// How often the router asks a member who the leader is while none is known.
    public var pollInterval: Duration = .milliseconds(200)
    /// How often a member is probed while it has calls. Otherwise ``idleProbeInterval`` applies.
    public var probeInterval: Duration = .milliseconds(500)
    public var idleProbeInterval: Duration = .seconds(2)
    /// A call is late after this time. The router then asks another member for the term, at this interval.
    public var checkInterval: Duration = .milliseconds(100)
    /// The check interval for a call that is unusually late, until the call is ``urgentFor`` old. Members replace an
    /// unresponsive leader within that time.
    public var urgentCheckInterval: Duration = .milliseconds(20)
    public var urgentFor: Duration = .milliseconds(500)
    /// How long a member may take to respond to a probe. Its response is trusted for the same time.
    public var probeTimeout: Duration = .seconds(1)
    /// How long a member is tried last after a failed call, although it responds to probes.
    public var doubtFor: Duration = .seconds(5)
    /// A member is avoided if its round-trip time is above this, and also ``farFactor`` times that of another member.
    public var farRoundTrip: Duration = .milliseconds(50)
    public var farFactor = 5
    /// How long a call or a stream stays at a member that is only slow.
    public var stayAtSlowMember: Duration = .seconds(2)
    /// How long a call waits for a connection in progress, instead of going to an unhealthy member or connecting again.
    public var connectionGrace: Duration = .milliseconds(250)
    /// With a single link: how many new connections a call waits for, if its member has a full disk or a CORRUPT alarm.
    public var reconnectsForCall = 5
    /// With a single link whose member cannot serve: after how many new connections the pause between them doubles.
    public var reconnectsForPause = 3

    public init() {}
}

extension CallRouter {
    /// An input of the router.
    public enum Input: Hashable, Sendable {
        /// Time has passed. Also the first input.
        case tick
        case call(RoutedCallID, CallPolicy)
        /// The owner cancelled the call. No effect follows for it.
        case withdrawn(RoutedCallID)
        case ended(RoutedCallID, CallEnd)
        case connected(EndpointID)
        /// A connection attempt failed, or a connection ended. The calls on it have each ended before.
        case disconnected(EndpointID, reason: String)
        /// A name has resolved to a further address. `removed` reports that a link without a connection has no address
        /// left.
        case added(EndpointID)
        case removed(EndpointID)
        /// The link has given up its connection for a better one, so its calls must move.
        case replaced(EndpointID)
        /// A member reported its ID, the leader's ID (0 for none) and the term.
        case learned(EndpointID, member: UInt64, leader: UInt64, term: UInt64, cluster: UInt64 = 0)
        /// Before the login a member reports only its term, so it may be the leader of that term.
        case reached(EndpointID, term: UInt64, cluster: UInt64)
        /// The result of a probe that was sent at this time.
        case probed(EndpointID, MemberHealth, askedAt: Instant)
        /// A probe got a response that proves only that the member runs, such as a login error.
        case heard(EndpointID, askedAt: Instant)
        /// A response had this term.
        case received(term: UInt64)
    }

    /// How an unhealthy member should treat an attempt.
    public enum Patience: Hashable, Sendable {
        case waits
        /// Fail at once without a leader.
        case requiresLeader
        /// Decline at once if another member may be better.
        case failsOver
    }

    /// An action that the router requests. Execute the actions in order.
    public enum Effect: Hashable, Sendable {
        case connect(EndpointID)
        /// Open another connection beside the link's current one, probe it, and keep one: see
        /// ``CallRouter/prefers(_:of:over:)``.
        case connectAgain(EndpointID)
        /// Send the call. The caller must end the attempt after this time.
        case send(RoutedCallID, to: EndpointID, within: Duration, Patience)
        /// Cancel the attempt, and report that it has ended with an unknown effect.
        case abort(RoutedCallID)
        /// Probe a member: ask whether it serves, and who the leader is.
        case ask(EndpointID)
        /// The call is over, with the result of its last attempt.
        case settle(RoutedCallID, mayBeApplied: Bool)
        /// The call's deadline passed before it could be retried.
        case expire(RoutedCallID, mayBeApplied: Bool)
    }
}

extension CallRouter {
    mutating func tick(_ now: Instant, _ effects: inout [Effect]) {
        for index in members.indices {
            guard case .resting(let until) = members[index].state, until <= now else { continue }
            members[index].state = .connecting(since: now)
            effects.append(.connect(EndpointID(index: index)))
        }
        if let due = nextPollAt, due <= now { pollForLeader(now, &effects) }
        for index in members.indices where probeDue(members[index]).map({ $0 <= now }) == true {
            ask(index, now, &effects)
        }
        sendWaiting(now, &effects)
        if let due = nextCheckAt, due <= now { checkCalls(now, &effects) }
    }

    private mutating func add(_ endpoint: EndpointID, _ now: Instant, _ effects: inout [Effect]) {
        if endpoint.index == members.count { members.append(MemberLink(state: .unused)) }
        invariant(members[endpoint.index].state == .unused, "a new link has a free index")
        members[endpoint.index] = MemberLink(
            state: .connecting(since: now), callCount: members[endpoint.index].callCount)
        linkCount += 1
        effects.append(.connect(endpoint))
    }

    mutating func connected(_ endpoint: EndpointID, _ now: Instant, _ effects: inout [Effect]) {
        let old = members[endpoint.index]
        // Calls may still be open on the previous connection.
        members[endpoint.index] = MemberLink(
            state: .ready, identity: old.identity, heardAt: now, callCount: old.callCount)
        ask(endpoint.index, now, &effects)
        sendWaiting(now, &effects)
    }

    mutating func disconnected(_ endpoint: EndpointID, _ reason: String, _ now: Instant) {
        let failures = members[endpoint.index].failures
        members[endpoint.index].failures += 1
        members[endpoint.index].problem = reason
        members[endpoint.index].state = .resting(until: now + pause(limits.rest, limits.restMax, times: failures))
        if members[endpoint.index].identity == leader { leader = 0 }
    }

    mutating func learned(
        _ endpoint: EndpointID, _ member: UInt64, leader: UInt64, term: UInt64, cluster: UInt64, _ now: Instant
    ) {
        (members[endpoint.index].identity, members[endpoint.index].cluster) = (member, cluster)
        // Trust the term only with a leader: an etcd member that is cut off raises its term without winning an
        // election.
        for (index, link) in members.enumerated()
        where leader != 0 && (link.identity == member || link.identity == leader) && link.cluster == cluster
            && link.term <= term
        {
            (members[index].term, members[index].leads) = (term, link.identity == leader)
        }
        if member == leader { members[endpoint.index].ledAt = now }
        guard term >= self.term else { return }
        if leader != 0 || term > self.term { self.leader = leader }
        self.term = term
        nextPollAt = self.leader == 0 ? now + limits.pollInterval : nil
    }

    /// Asks a connected member who the leader is.
    mutating func pollForLeader(_ now: Instant, _ effects: inout [Effect]) {
        nextPollAt = now + limits.pollInterval
        let ready = members.indices.filter { members[$0].isReady }
        func order(_ index: Int) -> (Int, Int) { (members[index].rank, members[index].isDoubted ? 1 : 0) }
        if let index = ready.min(by: { order($0) < order($1) }) { ask(index, now, &effects) }
    }
}
