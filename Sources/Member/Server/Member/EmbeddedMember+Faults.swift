internal import Coordination
internal import LinuxSystem
internal import MVCC
internal import Reactor
internal import Replica
internal import Services
internal import Synchronization

/// Faults that tests inject into a member.
extension EmbeddedMember {
    /// Pauses the member's event loop for this duration, starting soon. It serves no requests meanwhile, as if its machine were suspended.
    public func standStill(for duration: Duration) { post { _ in Clocks.sleep(duration) } }

    /// Advances cluster time by this duration at once.
    ///
    /// - Parameters:
    ///   - before: called on the member's thread immediately before the jump. A test advances its clients' clocks there,
    ///     so that no lease renewal that was sent after their jump reaches the member before its own.
    ///   - done: called when all leases whose TTL has passed by then have expired.
    public func advance(
        by duration: Duration, after before: @escaping @Sendable () -> Void = {},
        then done: @escaping @Sendable () -> Void
    ) {
        post(otherwise: done) { member in
            before()
            member.step(.stoodStill(for: duration))
            member.wait(until: { !$0.hasOverdueLease && $0.hasLoggedTime }, then: done)
        }
    }

    /// Revokes leases before their TTL has passed: those named, or all of them.
    ///
    /// - Parameter done: called when they are gone.
    public func endLeases(_ named: [Int64]? = nil, then done: @escaping @Sendable () -> Void) {
        post(otherwise: done) { member in
            let leases = named?.map(LeaseID.init) ?? member.leasesByDeadline
            for lease in leases { member.host.propose(.revokeLease(lease)) }
            member.wait(
                until: { member in leases.allSatisfy { member.host.node.state.leases[$0] == nil } }, then: done)
        }
    }

    /// Leaves the cluster without a leader for this duration, starting soon.
    public func simulateLeaderLoss(for duration: Duration) { post { $0.step(.stepDown(for: duration)) } }

    /// Runs `work` on the member's thread, or calls `hasEnded` if the member has stopped.
    private func post(otherwise hasEnded: () -> Void = {}, _ work: @escaping @Sendable (MemberServer) -> Void) {
        guard let running = shared.state.withLock({ $0.running }) else { return hasEnded() }
        running.handle.post { if let server = running.member.value.server { work(server) } }
    }
}

extension MemberServer {
    fileprivate var leasesByDeadline: [LeaseID] { host.node.state.leases.byDeadline.map(\.id) }

    fileprivate var hasOverdueLease: Bool {
        let node = host.node
        guard let next = node.state.leases.byDeadline.first else { return false }
        return next.lease.deadline <= node.clusterTime(at: loop.now)
    }

    /// Whether a log entry has recorded the jump, so that everything that expires by the time of an entry has seen it.
    fileprivate var hasLoggedTime: Bool {
        let node = host.node
        return !node.state.hasDeadlines || node.clusterTime(at: loop.now) < node.state.time + 500_000_000
    }

    fileprivate func wait(until isDone: @escaping (MemberServer) -> Bool, then done: @escaping @Sendable () -> Void) {
        guard !isDone(self) else { return done() }
        loop.schedule(after: .milliseconds(1)) { [unowned self] in wait(until: isDone, then: done) }
    }
}
