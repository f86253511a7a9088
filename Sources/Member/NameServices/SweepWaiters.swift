internal import Coordination
internal import MVCC
internal import Replica
internal import ServiceCore

/// Calls that create a namespace whose predecessor is still being swept. They wait here, so that their clients need not retry.
final class SweepWaiters {
    private struct Waiter {
        var name: [UInt8]
        var call: Call
        var resume: () throws(RequestError) -> Void
    }

    /// Further calls do not wait, and fail with `BUSY`.
    private static let countMax = 16

    private unowned let member: ServiceHost
    private var waiters: [Waiter] = []
    private var revisionSecondAgo = Revision.zero

    init(_ member: ServiceHost) { self.member = member }

    /// Calls `resume` at once if the name is free.
    func wait(for name: [UInt8], _ call: Call, then resume: @escaping () throws(RequestError) -> Void)
        throws(RequestError)
    {
        guard waiters.count < Self.countMax, ClaimName.hasRemains(of: name, in: member.node.state.view) else {
            return try resume()
        }
        try member.beginWait(of: call, for: .longWork) { [unowned self] end in
            waiters.removeAll { $0.call == call }
            if let error = end.error { call.fail(error) }
        }
        waiters.append(Waiter(name: name, call: call, resume: resume))
    }

    func endTurn() {
        guard !waiters.isEmpty else { return }
        resume { !ClaimName.hasRemains(of: $0.name, in: member.node.state.view) }
    }

    /// If no sweep makes progress, resumes the calls, which then get the error that explains why.
    func everySecond() {
        let revision = member.node.state.revision
        if revision == revisionSecondAgo { resume { _ in true } }
        revisionSecondAgo = waiters.isEmpty ? .zero : revision
    }

    private func resume(where isReady: (Waiter) -> Bool) {
        let ready = waiters.filter(isReady)
        for waiter in ready {
            waiters.removeAll { $0.call == waiter.call }
            member.endWait(of: waiter.call)
            do throws(RequestError) { try waiter.resume() } catch { waiter.call.fail(error) }
        }
    }
}
