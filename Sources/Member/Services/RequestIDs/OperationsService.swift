internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica

/// holdfast.v1.Operations: clients whose writes are executed once, the outcome of a write, and cluster time.
final class OperationsService: Service {
    private unowned let member: ServiceHost

    init(_ member: ServiceHost) { self.member = member }

    var routes: [Route] {
        [
            Route(.operationsOpen) { [self] _, call throws(RequestError) in try member.write(.operation(.open), call) },
            Route(.operationsClose) { [self] request, call throws(RequestError) in
                try member.write(.operation(.close(client: request.client)), call)
            },
            Route(.operationsOutcome, settle), Route(.operationsTime, time),
        ]
    }

    private func settle(_ request: OutcomeRequest, _ call: Call) throws(RequestError) {
        guard let (id, _) = Array(request.id.utf8).withUnsafeBytes(ConditionsText.operation) else {
            throw RequestError(.invalidArgument, "holdfast: id must be the holdfast-request-id of the write")
        }
        try member.checkShare(for: id, call)
        try member.write(.operation(.settle(id)), call)
    }

    private func time(_ request: TimeRequest, _ call: Call) throws(RequestError) {
        guard let bookmark = try request.parsedBookmark() else {
            return call.respond(now(since: nil, isSetBack: false).encoded())
        }
        let later = (Revision(request.revision), request.term)
        guard member.node.state.lacks(bookmark, orLater: later) || member.node.state.history.id == 0 else {
            return call.respond(now(since: bookmark, isSetBack: false).encoded())
        }
        // Check again after a linearizable read, because this member may only be behind.
        member.read(call) { [self] in
            call.respond(now(since: bookmark, isSetBack: member.node.state.lacks(bookmark, orLater: later)).encoded())
        }
    }

    private func now(since bookmark: Cursor?, isSetBack: Bool) -> TimeResponse {
        var response = TimeResponse()
        (response.bookmark, response.setBack) = (member.node.state.bookmark?.text ?? "", isSetBack)
        response.header = member.header()
        response.milliseconds = member.node.clusterTime(at: member.loop.now) / 1_000_000
        response.history = member.node.state.history.id
        response.bookmarkTerm = member.node.state.history.timelines.currentTerm
        response.longestHoldMilliseconds = member.node.state.history.longestHoldMilliseconds
        response.dataID = member.node.state.history.dataID
        response.unrelated = bookmark.map(member.node.state.isUnrelated) ?? false
        if let previous = member.node.state.history.ancestors.moved(since: bookmark) {
            (response.previousHistory, response.previousRevision) = (previous.id, previous.revision.number)
        }
        return response
    }
}

extension TimeRequest {
    func parsedBookmark() throws(RequestError) -> Cursor? {
        guard !bookmark.isEmpty else { return nil }
        guard let parsed = Cursor(bookmark) else {
            throw RequestError(.invalidArgument, "holdfast: bookmark must be that of an earlier response")
        }
        return parsed
    }
}
