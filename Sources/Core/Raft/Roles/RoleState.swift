internal import Bytes

/// A member's role and the state that only this role needs. A change of role discards the old state.
///
///              timeout             pre-votes of a quorum            votes of a quorum
///     follower ────────► preCandidate ────────────► candidate ────────────► leader
///        ▲                   │                          │                      │
///        └───────────────────┴──── a leader, a higher ──┴── term, no quorum ───┘
enum RoleState: Hashable, Sendable {
    case follower(leader: MemberID?)
    case preCandidate(Tally)
    case candidate(Tally)
    case leader(Indirect<LeaderState>)

    var isLeader: Bool {
        if case .leader = self { true } else { false }
    }

    /// The leader's state, modified in place.
    var leadership: LeaderState {
        _read {
            guard case .leader(let leadership) = self else { unreachable("only a leader has leader state") }
            yield leadership.value
        }
        _modify {
            guard case .leader(var leadership) = self else { unreachable("only a leader has leader state") }
            // Move the value out during the change: a second reference would cause a copy.
            self = .follower(leader: nil)
            defer { self = .leader(leadership) }
            yield &leadership.value
        }
    }
}
