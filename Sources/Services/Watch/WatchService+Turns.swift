internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Raft
internal import Reactor
internal import Replica

/// Sends events to watchers: once in each turn, after everything that the turn has applied.
extension WatchService {
    func endTurn() {
        guard watchers != nil, let view = member.node?.state.view else { return }
        checkPermissions()
        outlet.beginTurn(member.header())
        let turn = watchers?.advance(on: view, to: outlet)
        for (id, revision) in turn?.overwhelmed ?? [] {
            // Several watchers of one stream may have too large events in the same turn.
            if let stream = outlet.stream(id) { endOverwhelmed(stream, revision) }
        }
        for stream in outlet.takeBereaved() { finishIfDone(stream) }
        member.noteWatched()
        outlet.isInTheMiddle = turn?.wantsAnother == true
        if outlet.isInTheMiddle { member.loop.requestTurn() }
        outlet.endTurn()
    }

    private func endOverwhelmed(_ stream: WatchStream, _ revision: Revision) {
        let text =
            "holdfast: the events of revision \(revision.number) are too large for one response; set fragment in the watch request"
        endWatch(stream, RequestError(.resourceExhausted, text))
    }

    // MARK: Periodic work

    /// Sends progress notifications to watchers that have requested them and have received nothing lately.
    func tellProgressOfIdle() {
        guard watchers != nil else { return }
        outlet.beginTurn(member.header())
        watchers?.tellProgressOfIdle(to: outlet)
    }

    func endCallsThatRequireLeader() {
        for stream in outlet.ordered where stream.requiresLeader {
            endWatch(stream, RequestError(EtcdError.noLeader))
        }
    }
}
