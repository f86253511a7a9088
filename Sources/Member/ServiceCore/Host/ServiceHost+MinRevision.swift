internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Reactor
internal import Replica

/// Reads that are not older than what their client has seen elsewhere: its own writes, and earlier reads of other members.
///
/// The client sends that revision in the metadata `holdfast-min-revision`, with any method, and the call waits until this member has
/// applied it. So a client's reads never go back in time, whichever member serves them, and serializable reads need no leader for that.
extension ServiceHost {
    /// A deferred call that waits for a revision.
    struct RevisionWait {
        var call: Call
        var revision: Revision
        var deadline: Instant
    }

    /// The revision that this member must apply before it may serve the call; nil if it may serve the call now.
    @inline(__always)
    func revisionToWaitFor(_ call: Call) throws(RequestError) -> Revision? {
        guard let number = call.minRevision else {
            throw RequestError(
                .invalidArgument, "holdfast: holdfast-min-revision must be a revision, in decimal digits")
        }
        let present = node.state.revision
        guard number > 0, present.number < number else { return nil }
        return Revision(Int64(clamping: number))
    }

    @inline(never)
    func deferUntil(_ revision: Revision, _ index: Int, _ message: UnsafeRawBufferPointer?, _ call: Call)
        throws(RequestError)
    {
        try beginWait(of: call, for: .revision) { [unowned self] end in
            _ = revisionWaits.remove(call.requestID.number)
            if let error = end.error { failDeferred(call, error) }
        }
        do throws(RequestError) {
            try keep(index, message, call)
        } catch {
            endWait(of: call)
            throw error
        }
        let wait = RevisionWait(call: call, revision: revision, deadline: deadline(of: call))
        revisionWaits.set(wait, for: call.requestID.number)
    }

    /// Resumes the calls whose revision has been applied in this turn.
    func resumeRevisionWaits() {
        let present = node.state.revision
        guard !revisionWaits.isEmpty, present != revisionWaitsSeen else { return }
        revisionWaitsSeen = present
        for wait in takeRevisionWaits(where: { $0.revision <= present }) { proceed(wait.call, hasRead: false) }
        if inputs.hasRequests { loop.requestTurn() }
    }

    /// Ends the calls whose deadline has passed.
    func expireRevisionWaits() {
        for wait in takeRevisionWaits(where: { $0.deadline <= loop.now }) {
            failDeferred(wait.call, RequestError(EtcdError.timeoutWaitAppliedIndex))
        }
    }

    private func takeRevisionWaits(where isTaken: (RevisionWait) -> Bool) -> [RevisionWait] {
        let taken = revisionWaits.keys { isTaken($1) }.compactMap { revisionWaits.remove($0) }
        for wait in taken { endWait(of: wait.call) }
        return taken
    }
}
