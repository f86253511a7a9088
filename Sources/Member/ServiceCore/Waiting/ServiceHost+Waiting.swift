internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
package import MVCC
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// Ends the calls that last, because of the member's health, a lost permission, an operator or a cancellation.
///
/// They are all in ``WaitingCalls``, except for watches and renewals, which have tables of their own for speed.
extension ServiceHost {
    // MARK: For services

    /// Lets a call wait until its service calls ``endWait(of:)``, or the host calls `end`.
    ///
    /// - Parameters:
    ///   - ranges: the keys that the caller must be allowed to read for as long as it waits.
    ///   - end: removes the call from the service's index, and responds unless the call was cancelled.
    package func beginWait(
        of call: Call, for kind: WaitKind, amount: Int = 1, reading ranges: [KeyRange] = [],
        end: @escaping (WaitEnd) -> Void
    ) throws(RequestError) {
        guard !isLeftBehind else { throw .memberIsLeftBehind }
        let caller = ranges.isEmpty ? nil : try caller(of: call)
        let user = caller?.user ?? sharer(of: call)
        guard waiting.share(of: kind).admits(amount, of: user) else { throw kind.refusal }
        waiting.add(
            WaitingCalls.Entry(
                id: call.requestID, kind: kind, amount: amount, user: user, caller: caller, ranges: ranges,
                requiresLeader: call.requiresLeader, end: end))
    }

    /// Does nothing if the call does not wait.
    package func endWait(of call: Call) { _ = waiting.remove(call.requestID) }

    // MARK: Reasons to end them

    func cancelWait(of call: Call) { waiting.remove(call.requestID)?.end(.cancelled) }

    /// For an operator: ends the waits of one user, or all.
    func clearWaits(of user: UserName?) {
        let error = RequestError(.unavailable, "holdfast: an operator ended the calls that wait at this member")
        endWaits { user == nil || $0.user == user ? .cleared(error) : nil }
    }

    /// Clients continue these calls at another member.
    func endCallsOfMemberLeftBehind() {
        services.watch.endStreams(.memberIsLeftBehind)
        services.lease.endStreams(.memberIsLeftBehind)
        endWaits { _ in .unable(.memberIsLeftBehind) }
    }

    /// Call this after each change of users or roles.
    func endCallsWithoutPermission() {
        let auth = node.state.auth
        // Leases keep their renewers while authentication is off, so they must see deleted users then too.
        services.lease.forgetLogins(where: auth.hasLifeEnded)
        guard auth.isEnabled else { return }
        services.watch.endWatchersWithoutPermission(in: auth)
        endWaits { entry in
            let errors = entry.ranges.lazy.compactMap { auth.openCallError($0, of: entry.caller) }
            return errors.first.map(WaitEnd.forbidden)
        }
    }

    private func endWaits(_ reason: (WaitingCalls.Entry) -> WaitEnd?) {
        for entry in waiting.ordered {
            if let end = reason(entry) { waiting.remove(entry.id)?.end(end) }
        }
    }

    /// For the simulation: the number of calls that last.
    package var lastingCallCount: Int {
        waiting.count + services.watch.writer.ordered.count + services.lease.keepAlives.ordered.count
    }

    // MARK: Leaders

    /// After this time without a leader, calls that require one are ended, as etcd ends its streams.
    private var leaderTimeout: Duration { .milliseconds(3 * settings.electionMilliseconds) }

    /// Rejects a stream that requires a leader if there has been none for too long. A killed leader is replaced within milliseconds,
    /// while its clients connect to the other members. If these rejected them, the clients would have to read everything again.
    func checkLeader(for call: Call) throws(RequestError) {
        guard call.requiresLeader, node.raft.leader == nil, let leaderlessSince,
            loop.now >= leaderlessSince + leaderTimeout
        else { return }
        throw RequestError(EtcdError.noLeader)
    }

    /// Ends the calls that require a leader, if there has been none for too long.
    func endCallsThatRequireLeader() {
        guard node.raft.leader == nil else {
            leaderlessSince = nil
            hasHadLeader = true
            return
        }
        let since = leaderlessSince ?? loop.now
        leaderlessSince = since
        guard loop.now >= since + leaderTimeout else { return }
        services.watch.endStreamsThatRequireLeader()
        endWaits { $0.requiresLeader ? .unable(RequestError(EtcdError.noLeader)) : nil }
    }
}
