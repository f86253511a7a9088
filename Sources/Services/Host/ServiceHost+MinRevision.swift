internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import MVCC
internal import Reactor
internal import Replica

/// Reads that are not older than what their client has seen elsewhere: its own writes, and earlier reads of other members.
///
/// The client sends that revision in the metadata `holdfast-min-revision`, with any kind of read, and the read waits until this member has
/// applied it. So a client's reads never go back in time, whichever member serves them, and serializable reads need no leader for that.
extension ServiceHost {
    /// A waiting read.
    struct RevisionWait {
        var call: Call
        var user: UserName?
        var revision: Revision
        var deadline: Instant
        var read: () throws(RequestError) -> Void
    }

    static let minRevisionField = Array("holdfast-min-revision".utf8)

    /// The revision that this member must apply before it may serve the call; nil if it may serve the call now.
    func revisionToWaitFor(_ call: Call) -> Revision? {
        guard let number = call.number(of: Self.minRevisionField) else { return nil }
        let revision = Revision(Int64(clamping: number))
        guard let present = node?.state.revision, present < revision else { return nil }
        return revision
    }

    /// Runs `read` once this member has applied the revision.
    func wait(
        for revision: Revision, _ call: Call, _ read: @escaping () throws(RequestError) -> Void
    ) throws(RequestError) {
        let user = try user(of: call)
        guard revisionWaitShare.admits(of: user) else { throw RequestError(EtcdError.tooManyRequests) }
        revisionWaitShare.add(1, of: user)
        let wait = RevisionWait(call: call, user: user, revision: revision, deadline: deadline(of: call), read: read)
        revisionWaits.set(wait, for: call.requestID.number)
    }

    /// Resumes the reads whose revision has been applied in this turn.
    func resumeRevisionWaits() {
        guard !revisionWaits.isEmpty, let present = node?.state.revision, present != revisionWaitsSeen else { return }
        revisionWaitsSeen = present
        for wait in takeRevisionWaits(where: { $0.revision <= present }) { resume(wait.read, wait.call) }
    }

    /// Ends the reads whose deadline has passed.
    func expireRevisionWaits() {
        endRevisionWaits(RequestError(EtcdError.timeoutWaitAppliedIndex)) { [now = loop.now] in $0.deadline <= now }
    }

    func endRevisionWaits(_ error: RequestError, where isOver: (RevisionWait) -> Bool) {
        for wait in takeRevisionWaits(where: isOver) { wait.call.fail(error) }
    }

    func cancelRevisionWait(_ call: Call) { _ = takeRevisionWait(call.requestID.number) }

    private func takeRevisionWaits(where isTaken: (RevisionWait) -> Bool) -> [RevisionWait] {
        revisionWaits.keys { isTaken($1) }.compactMap(takeRevisionWait)
    }

    private func takeRevisionWait(_ number: UInt64) -> RevisionWait? {
        guard let wait = revisionWaits.remove(number) else { return nil }
        revisionWaitShare.add(-1, of: wait.user)
        return wait
    }
}
