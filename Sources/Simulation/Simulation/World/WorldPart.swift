internal import Determinism
internal import Raft

/// A workload, a checker or a fault: a type that acts on the world and has its own state.
///
/// The world owns its parts and their scheduled events, so they refer to it with `unowned`. Parts that most steps call use `unowned(unsafe)`, which
/// needs no check at each access.
protocol WorldPart {
    var world: World { get }
}

extension WorldPart {
    var now: UInt64 { world.now }
    var members: [SimulatedMember] { world.members }
    var leader: Int? { world.leader }
    /// The latest committed configuration.
    var configuration: Configuration { world.consensus.configuration }

    func later(_ nanoseconds: UInt64) -> Instant { world.later(nanoseconds) }
    func violate(_ invariant: Invariant, _ finding: String) { world.violate(invariant, finding) }
}

/// A part with its own type of events. They share the world's queue with all other events.
protocol EventHandler: AnyObject, WorldPart {
    associatedtype Event

    func handle(_ event: Event)
}

extension EventHandler {
    func schedule(_ event: Event, due: Instant) { world.schedule(at: due) { self.handle(event) } }

    /// Whether this incarnation of a member can process the event now. If the member is paused or busy, the event comes again later.
    func isDue(_ event: Event, at member: Int, _ incarnation: UInt32) -> Bool {
        world.isDue(world.event(calling: { self.handle(event) }), at: member, incarnation)
    }
}

/// A part that runs inside the members' processes, like a service of a real server. It adds itself to ``World/observers``.
protocol MemberObserver: AnyObject {
    /// Called after the effects of each step. The process may have ended during them.
    func didStep(_ member: SimulatedMember)

    /// The member has replaced its state with a snapshot from the leader.
    func didInstallSnapshot(_ member: SimulatedMember)
}
