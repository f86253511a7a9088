internal import Synchronization

/// A lease that this client renews. Each period in which the lease is certain to exist is a ``Session``, with a clock
/// of its own.
///
///     a grant ─► confirmed ── no renewal in time ──► suspended: the work stops, and the renewals go on
///                  │   ▲                                │   │
///                  │   └──── a new session ◄─ a renewal ┘   │
///                  └─────────────► ended ◄──────────────────┘  by its owner, by a limit, or the cluster no longer renews it
package final class LeaseState: Sendable {
    private let state: Mutex<(clock: SessionClock, end: HoldfastError?, renewals: Int)>

    package init(_ first: SessionClock) { state = Mutex((first, nil, 0)) }

    /// The clock of the latest session.
    package var clock: SessionClock { state.withLock { $0.clock } }

    /// Why the lease is no longer renewed.
    package var end: HoldfastError? { state.withLock { $0.end } }

    package var renewals: Int { state.withLock { $0.renewals } }

    /// Records a successful renewal, and the session that begins with it, if any.
    func renewed(resuming clock: SessionClock?) {
        state.withLock { state in
            state.renewals += 1
            if let clock, state.end == nil { state.clock = clock }
        }
    }

    package func end(_ reason: HoldfastError) {
        state.withLock { state in
            state.end = state.end ?? reason
            return state.clock
        }.stop(reason)
    }
}
