internal import Coordination
internal import Determinism
internal import MVCC

/// The part of a client that knows one kind of registry. It chooses actions and remembers results, but sends nothing itself.
protocol RegistryUser: Sendable {
    /// The next action; nil for none at the moment.
    mutating func act(_ clientView: RegistryClientView, _ random: inout SplitMix64) -> RegistryClientAction?

    /// Receives the result of its last request; nil if it stays unknown.
    mutating func learn(_ outcome: Outcome?)

    /// The lease of its resources has ended.
    mutating func loseLease()

    /// Whether it holds resources with a lease.
    var needsLease: Bool { get }

    /// The resources that it considers its own while it relies on its lease.
    var heldResources: [HeldResource] { get }
}

/// What a client knows when it acts.
struct RegistryClientView {
    /// Its lease, if it relies on one.
    var lease: LeaseID?
    /// The state of its member, which may be old; nil if the member does not respond.
    var state: CoordinationState?
    /// It has just paused for longer than its lease's TTL, and has not checked the time yet.
    var hasOverslept = false
}

/// An action of a client.
enum RegistryClientAction {
    /// Execute the command exactly once, with retries, and only if all fencing tokens are valid.
    case request(Command, fences: [Fence] = [])
    /// Write to a store outside the cluster that checks fencing tokens.
    case writeOutside(token: Int64)
    /// Do nothing for longer than the TTL of the lease.
    case oversleep
    /// Revoke the lease.
    case endLease
    /// Switch to another member.
    case switchMember
}

/// A resource that one client holds, or several that may hold it together.
struct HeldResource: Hashable {
    var name: String
    var mode = FencedLockEntry.Mode.exclusive
    /// The invariant that is violated if clients hold it that may not hold it together.
    var invariant = Invariant.l6

    /// Whether these modes are compatible.
    static func fit(_ modes: [FencedLockEntry.Mode]) -> Bool {
        switch modes[0] {
        case .exclusive: modes.count == 1
        case .shared: modes.allSatisfy { $0 == .shared }
        case .permit(let count): modes.count <= count && modes.allSatisfy { $0 == modes[0] }
        }
    }
}
