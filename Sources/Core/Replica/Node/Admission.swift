internal import Bytes
internal import Raft

/// The progress of a member's admission: which initial members are known to be blank (have never taken part), and which
/// events were reported.
///
/// Whether the member is recognised is not kept here: its durable term stores that.
struct Admission: Sendable {
    /// Whether the member is one of the initial members of a new cluster.
    let isInitialMember: Bool
    /// The other initial members, which all have to be blank.
    private let others: [MemberID]
    /// The initial members that have not reported yet that they are blank.
    private(set) var missing: [MemberID]
    /// The members named in the last ``ReplicaEvent/waitingForAdmission(from:)``.
    private var missingReported: [MemberID]?
    /// The initial members that were reported as starting with another state than this member.
    private var differing: Set<MemberID> = []
    /// Whether ``ReplicaEvent/registered`` was reported.
    private var isRegistered = false

    init(of member: MemberID, start: ClusterStart) {
        isInitialMember = start.configuration.contains(member)
        others = start.configuration.members.filter { $0 != member }
        missing = others
    }

    /// Whether the member may begin the first term of a new cluster.
    var areAllBlank: Bool { isInitialMember && missing.isEmpty }

    mutating func recordBlank(_ member: MemberID) { missing.removeAll { $0 == member } }

    /// The event that names the members that this one waits for; nil if the last one named the same.
    mutating func reportWaiting() -> ReplicaEvent? {
        invariant(!areAllBlank, "an initial member does not wait once all others are blank")
        guard missing != missingReported else { return nil }
        missingReported = missing
        return .waitingForAdmission(from: missing)
    }

    /// The event that an initial member starts with another state; nil for other members, and after the first time.
    mutating func reportDifferentState(of member: MemberID) -> ReplicaEvent? {
        others.contains(member) && differing.insert(member).inserted ? .initialStateDiffers(member) : nil
    }

    /// The event that the log records this process; nil after the first time.
    mutating func reportRegistered() -> ReplicaEvent? {
        defer { isRegistered = true }
        return isRegistered ? nil : .registered
    }
}
