internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Raft
internal import Reactor
internal import Replica

/// Sends events to watchers: once in each turn, after everything that the turn has applied.
extension WatchService {
    package func endTurn() {
        let view = member.node.state.view
        if view.revision < lastRevision { startAgain(on: view) }
        lastRevision = view.revision
        writer.beginTurn(member.header())
        if watchers.watcherCount > 0 { watchers.revisionBytesMax = member.memory.room }
        let turn = watchers.advance(on: view, to: writer)
        for (id, revision) in turn.overwhelmed {
            // Several watchers of one stream may have too large events in the same turn.
            if let stream = writer.stream(id) { endOverwhelmed(stream, revision) }
        }
        for stream in writer.takeStreamsWithCancels() { finishIfDone(stream) }
        if view.compacted != reportedCompaction.revision, !turn.wantsAnother { reportProgress(after: view.compacted) }
        member.updateWatchedRevision()
        writer.isInTheMiddle = turn.wantsAnother
        if writer.isInTheMiddle { member.loop.requestTurn() }
        writer.endTurn()
    }

    /// Ends all streams and starts over, because the revision has decreased. That happens only when a migration
    /// replaces an empty store whose revisions began at the time of day.
    private func startAgain(on view: StoreView) {
        endStreams(.closedForMigration)
        watchers = WatchStreams(after: view, limits: watchers.limits)
    }

    /// At most once a second, because it visits all watchers.
    private func reportProgress(after compaction: Revision) {
        guard reportedCompaction.at + .seconds(1) <= member.loop.now else { return }
        reportedCompaction = (compaction, member.loop.now)
        watchers.reportProgressOfAll(to: writer)
    }

    private func endOverwhelmed(_ stream: WatchStream, _ revision: Revision) {
        if stream.lacksMemory {
            let text =
                "holdfast: this member has no memory for the events of revision \(revision.number) now; use another member"
            return endWatch(stream, RequestError(.unavailable, text))
        }
        let text =
            "holdfast: the events of revision \(revision.number) are too large for one response; set fragment in the watch request"
        endWatch(stream, RequestError(.resourceExhausted, text, .split))
    }

    // MARK: Periodic work

    /// Sends progress notifications to watchers that have requested them and have received nothing lately.
    func reportProgressOfIdle() {
        writer.beginTurn(member.header())
        watchers.reportProgressOfIdle(to: writer)
    }

    func endStreams(_ error: RequestError) { for stream in writer.ordered { endWatch(stream, error) } }

    func endStreamsThatRequireLeader() {
        for stream in writer.ordered where stream.requiresLeader {
            endWatch(stream, RequestError(EtcdError.noLeader))
        }
    }
}
