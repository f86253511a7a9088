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
    var members: [MemberLink]
    var calls: [RoutedCallID: RoutedCall] = [:]
    /// Calls that are not in progress, in the order in which they were queued.
    var waiting: [RoutedCallID] = []
    var random: SplitMix64
    /// The index of the member that got the last call without a preferred member, for round-robin order.
    var lastMember = 0
    var term: UInt64 = 0
    var leader: UInt64 = 0
    var nextPollAt: Instant?

    /// - Parameter seed: randomizes delays, so that not all clients retry at the same time.
    public init(endpoints: Int, limits: RouterLimits = RouterLimits(), seed: UInt64) {
        self.limits = limits
        members = Array(repeating: MemberLink(), count: endpoints)
        random = SplitMix64(seed: seed)
    }

    public mutating func step(_ input: Input, at now: Instant) -> [Effect] {
        var effects: [Effect] = []
        switch input {
        case .tick: tick(now, &effects)
        case .call(let ticket, let plan):
            calls[ticket] = RoutedCall(plan: plan)
            send(ticket, now, &effects)
        case .withdrawn(let ticket): forget(ticket)
        case .ended(let ticket, let end): ended(ticket, end, now, &effects)
        case .connected(let endpoint): connected(endpoint, now, &effects)
        case .disconnected(let endpoint, let reason): disconnected(endpoint, reason, now)
        case .learned(let endpoint, let member, let leader, let term):
            learned(endpoint, member, leader: leader, term: term, now)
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

    /// The members without a connection, each with the reason.
    public var problems: [(endpoint: EndpointID, reason: String)] {
        members.enumerated().compactMap { index, member in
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
    /// The base delay before a call is retried. It doubles with each attempt, up to …
    public var pause: Duration = .milliseconds(10)
    public var pauseMax: Duration = .milliseconds(500)
    /// The base delay between attempts to connect to a member, which doubles likewise, up to …
    public var rest: Duration = .milliseconds(50)
    public var restMax: Duration = .seconds(2)
    /// How often the router asks a member who the leader is while none is known.
    public var pollInterval: Duration = .milliseconds(200)
    /// How often a member is probed while it has calls, and otherwise.
    public var probeInterval: Duration = .milliseconds(500)
    public var idleProbeInterval: Duration = .seconds(2)
    /// How long a member may take to respond to a probe. For as long its response is trusted.
    public var probeTimeout: Duration = .seconds(1)
    /// How long a member is tried last after a failed call, although it responds to probes.
    public var doubtFor: Duration = .seconds(5)
    /// A member is avoided if its round trip is above this, and this many times that of another.
    public var farRoundTrip: Duration = .milliseconds(50)
    public var farFactor = 5
    /// How long a call or a stream stays at a member that is only slow.
    public var stayAtSlowMember: Duration = .seconds(2)
    /// How long a call waits for a connection in progress, instead of going to a sick member.
    public var connectionGrace: Duration = .milliseconds(250)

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
        /// A member reported its ID, the leader's ID (0 for none) and the term.
        case learned(EndpointID, member: UInt64, leader: UInt64, term: UInt64)
        /// The result of a probe that was sent at this time.
        case probed(EndpointID, MemberHealth, askedAt: Instant)
        /// A probe got a response that says only that the member runs, such as an error about the login.
        case heard(EndpointID, askedAt: Instant)
        /// A response had this term.
        case received(term: UInt64)
    }

    /// What an attempt asks of a member that is sick.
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
    }

    mutating func connected(_ endpoint: EndpointID, _ now: Instant, _ effects: inout [Effect]) {
        let old = members[endpoint.index]
        // Calls may still be open on the connection before.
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

    mutating func learned(_ endpoint: EndpointID, _ member: UInt64, leader: UInt64, term: UInt64, _ now: Instant) {
        members[endpoint.index].identity = member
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
