internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica

/// holdfast.v1.Erasure, and the calls that wait until an erasure is complete.
package final class ErasureService: Service {
    private struct Waiter {
        let call: Call
        /// The result of a physical compaction. Nil for a call of `Wait`, which returns within a second in any case.
        let compaction: Outcome?

        /// A compaction was applied, so its error must not report it as not applied.
        func fail(_ error: RequestError) {
            call.fail(compaction == nil ? error : RequestError(.timeout, outcome: .unknown))
        }
    }

    private unowned let member: ServiceHost
    private var waiters: [Waiter] = []
    /// The last entry that was applied, and since when.
    private var progress: (index: UInt64, since: Instant)?

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.erasureErase) { [self] request, call throws(RequestError) in
                let command = ErasureCommand(through: Revision(request.revision), erasesAudit: request.audit)
                try member.write(.policy(.erase(command)), call) { [unowned self] outcome throws(RequestError) in
                    _ = try outcome.success()
                    call.respond(status.encoded())
                }
            },
            Route(.erasureWait) { [self] _, call throws(RequestError) in
                member.read(call) { [unowned self] in wait(Waiter(call: call, compaction: nil)) }
            },
        ]
    }

    /// Responds to a physical compaction of etcd's API when its erasure is complete, so that a `defrag` can follow.
    func respond(toCompaction outcome: Outcome, _ call: Call) throws(RequestError) {
        _ = try outcome.success()
        wait(Waiter(call: call, compaction: outcome))
    }

    private var status: ErasureStatus {
        var status = ErasureStatus()
        (status.header, status.compacted) = (member.header(), member.node.state.view.compacted.number)
        status.complete = !member.node.state.isErasing
        if status.complete { status.auditRecordsLeft = member.node.state.lastErasure?.auditRecordsLeft ?? 0 }
        return status
    }

    private func wait(_ waiter: Waiter) {
        guard member.node.state.isErasing else { return respond(to: waiter) }
        do throws(RequestError) {
            try member.beginWait(of: waiter.call, for: .longWork) { [unowned self] end in
                waiters.removeAll { $0.call == waiter.call }
                if let error = end.error { waiter.fail(error) }
            }
            waiters.append(waiter)
        } catch {
            waiter.fail(error)
        }
    }

    private func respond(to waiter: Waiter) {
        guard let outcome = waiter.compaction else { return waiter.call.respond(status.encoded()) }
        do throws(RequestError) { try member.respond(outcome, waiter.call) } catch { waiter.call.fail(error) }
    }

    private func take(where isTaken: (Waiter) -> Bool = { _ in true }) -> [Waiter] {
        let taken = waiters.filter(isTaken)
        waiters.removeAll(where: isTaken)
        for waiter in taken { member.endWait(of: waiter.call) }
        return taken
    }

    package func endTurn() {
        guard !waiters.isEmpty, !member.node.state.isErasing else { return }
        for waiter in take() { respond(to: waiter) }
    }

    /// Ends the calls of `Wait`. A physical compaction keeps waiting for as long as the member makes progress in
    /// applying entries.
    package func everySecond() {
        for waiter in take(where: { $0.compaction == nil }) { respond(to: waiter) }
        let (index, now) = (member.node.state.appliedIndex, member.loop.now)
        guard !waiters.isEmpty, let progress, progress.index == index else { return progress = (index, now) }
        guard now >= progress.since + member.requestTimeout else { return }
        for waiter in take() { waiter.fail(RequestError(.timeout, outcome: .unknown)) }
    }
}
