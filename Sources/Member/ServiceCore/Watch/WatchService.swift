internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// etcdserverpb.Watch: requests on the clients' streams.
package final class WatchService: Service {
    unowned let member: ServiceHost
    var watchers: WatchStreams
    let writer: WatchResponseWriter
    /// The compaction after which watchers have last got their progress, and when.
    var reportedCompaction: (revision: Revision, at: Instant)
    /// The revision of the store at the end of the last turn.
    var lastRevision: Revision

    package init(_ member: ServiceHost) {
        var limits = WatchLimits()
        (limits.changesPerTurn, limits.historyPerTurn) = (
            member.slice(limits.changesPerTurn), member.slice(limits.historyPerTurn)
        )
        (self.member, watchers) = (member, WatchStreams(after: member.node.state.view, limits: limits))
        reportedCompaction = (member.node.state.view.compacted, Instant(nanoseconds: 0))
        lastRevision = member.node.state.revision
        writer = WatchResponseWriter(
            member, fragmentBytesMax: member.slice(member.settings.requestBytesMax),
            messageBytesMax: member.responseBytesMax)
    }

    package var routes: [Route] { [.opening(.watch, openStream)] }

    private func openStream(_ call: Call) throws(RequestError) {
        try member.checkLeader(for: call)
        let id = watchers.open()
        writer.open(WatchStream(id, call, writer: writer))
        call.beginResponse()
    }

    package func message(_ message: UnsafeRawBufferPointer, _ call: Call) {
        guard let stream = writer.stream(call) else { return }
        let request: WatchRequest
        do throws(RequestError) {
            request = try ServiceHost.decode(message)
        } catch {
            return endWatch(stream, error)
        }
        switch request.request {
        case .create(let create): createWatcher(create, on: stream)
        case .cancel(let cancel):
            guard watchers.remove(cancel.watchID, of: stream.id) else { return }
            stream.watcherMemory.bytes = watchers.watcherBytes(of: stream.id)
            send(WatchResponse(header: member.header(), watchID: cancel.watchID, canceled: true), to: stream)
        case .progress: reportProgress(of: stream)
        case nil: break
        }
        if stream.exceedsUnreadLimit {
            endWatch(
                stream, RequestError(.unavailable, "holdfast: the client does not read the responses of this stream"))
        }
        member.updateWatchedRevision()
    }

    /// The client sends no more requests. Its watchers continue. Without watchers the stream ends.
    package func halfClosed(_ call: Call) {
        guard let stream = writer.stream(call) else { return }
        stream.isHalfClosed = true
        finishIfDone(stream)
    }

    /// Ends a half-closed stream that has no watchers left.
    func finishIfDone(_ stream: WatchStream) {
        guard stream.isHalfClosed, !stream.hasEnded, watchers.watcherCount(of: stream.id) == 0 else { return }
        stream.handOver()
        // Responses for which there was no room are sent first.
        guard !stream.hasUnsent else { return }
        closeWatch(stream)
        stream.call.finish()
    }

    /// Ends a stream with an error.
    func endWatch(_ stream: WatchStream, _ rejection: RequestError) {
        writer.metrics.cancelled(.streamEnded, count: watchers.watcherCount(of: stream.id))
        stream.handOver()
        closeWatch(stream)
        stream.call.fail(rejection)
        member.updateWatchedRevision()
    }

    package func cancelled(_ call: Call) {
        guard let stream = writer.stream(call) else { return }
        closeWatch(stream)
        member.updateWatchedRevision()
    }

    private func closeWatch(_ stream: WatchStream) {
        watchers.close(stream.id)
        stream.watcherMemory.bytes = 0
        writer.close(stream)
    }

    package func writable(_ call: Call) {
        guard let stream = writer.stream(call) else { return }
        stream.resume()
        watchers.resume(stream.id)
        finishIfDone(stream)
        member.loop.requestTurn()
    }

    /// The client has read enough of all its responses: the stream may read old revisions again.
    func mayReadHistory(_ call: Call) {
        if let stream = writer.stream(call) { watchers.resume(stream.id) }
    }

    // MARK: Watchers

    private static let followerField = Array(PartitionWatch.field.utf8)

    private func createWatcher(_ request: WatchCreateRequest, on stream: WatchStream) {
        let view = member.node.state.view
        let key = request.key.isEmpty ? [0] : request.key
        let range = KeyRange(key: key, end: request.rangeEnd)
        let rejection: WatchCancelReason?
        if WatchFilter(range).byteCount > stream.call.account.growth(of: .calls) {
            return rejectWatcher(
                "holdfast: clients use all the memory that this member reserves for them; use another member",
                on: stream)
        } else if let denied = watchError(range, on: stream) {
            return rejectWatcher(denied.rpcText, on: stream)
        } else if let exceeded = member.services.quotas.watcherError(range, of: stream.user) {
            return rejectWatcher(exceeded.rpcText, on: stream)
        } else if request.startRevision < 0 {
            rejection = .negativeStart
        } else if !range.isSingleKey, !range.isOpenEnded, !KeyRange.precedes(key, request.rangeEnd) {
            rejection = .emptyRange
        } else {
            rejection = nil
        }
        if let rejection { return rejectWatcher(rejection.rawValue, on: stream) }
        guard let number = watchers.number(for: request.watchID, of: stream.id) else {
            return rejectWatcher(WatchCancelReason.duplicateID.rawValue, on: stream)
        }
        let interest = WatchFilter(
            range, wantsPuts: !request.filters.contains(.noPut), wantsDeletes: !request.filters.contains(.noDelete),
            wantsPrevious: request.prevKV)
        if watchers.watcherCount(of: stream.id) == 0 || stream.follower?.watchID == number {
            let follower = stream.call.number(of: Self.followerField).flatMap {
                PartitionFollower(Revision(Int64(clamping: $0)), watching: range, in: view)
            }
            stream.follower = follower.map { (number, $0) }
        }
        let first = request.startRevision == 0 ? nil : Revision(request.startRevision)
        send(WatchResponse(header: member.header(), watchID: number, created: true), to: stream)
        watchers.add(
            interest, from: first, as: number, to: stream.id, wantsProgress: request.progressNotify,
            wantsFragments: request.fragment, on: view)
        stream.watcherMemory.bytes = watchers.watcherBytes(of: stream.id)
    }

    /// As in etcd, the rejection is a response to the create request, without the ID of a watcher.
    private func rejectWatcher(_ reason: String, on stream: WatchStream) {
        writer.metrics.cancelled(.rejected)
        let response = WatchResponse(
            header: member.header(), watchID: -1, created: true, canceled: true, cancelReason: reason)
        send(response, to: stream)
    }

    /// Reports the revision up to which every watcher has received everything.
    /// If that differs between watchers, each one that is up to date gets its own response.
    private func reportProgress(of stream: WatchStream) {
        switch watchers.progress(of: stream.id) {
        case .ofAll(let through): send(WatchResponse(header: member.header(through), watchID: -1), to: stream)
        case .ofEach(let watchers):
            // A client that does not read gets no response, and can ask again later.
            for watcher in watchers where !stream.isFull {
                send(WatchResponse(header: member.header(watcher.through), watchID: watcher.number), to: stream)
            }
        }
    }

    private func send(_ response: WatchResponse, to stream: WatchStream) { stream.respond(response.encoded()) }
}

/// Permissions of watchers: checked when a watcher is created, and again after each change of users and roles.
extension WatchService {
    /// The error if the stream's caller may not watch these keys. Stores the caller in the stream.
    func watchError(_ range: KeyRange, on stream: WatchStream) -> RequestError? {
        guard member.isAuthEnabled else { return nil }
        do throws(RequestError) {
            stream.caller = try member.caller(of: stream.call)
            let principal = stream.caller?.principal
            if let rejection = member.node.state.auth.readError(range, principal) { return RequestError(rejection) }
            return member.hiddenKeysError(range, principal)
        } catch {
            return error
        }
    }

    /// Calls `body` with the keys and the user of each watcher.
    func forEachWatcher(_ body: (KeyRange, UserName?) -> Void) {
        for stream in writer.ordered {
            for number in watchers.numbers(of: stream.id) {
                if let range = watchers.interest(of: number, of: stream.id)?.range { body(range, stream.user) }
            }
        }
    }

    func endWatchersWithoutPermission(in auth: AuthStore) {
        for stream in writer.ordered {
            if let error = auth.loginError(of: stream.caller) {
                endWatch(stream, error)
                continue
            }
            for number in watchers.numbers(of: stream.id) {
                guard let range = watchers.interest(of: number, of: stream.id)?.range,
                    let reason =
                        (auth.openCallError(range, of: stream.caller)
                        ?? member.hiddenKeysError(range, stream.caller.map(auth.principal)))?
                        .rpcText
                else { continue }
                watchers.remove(number, of: stream.id)
                stream.watcherMemory.bytes = watchers.watcherBytes(of: stream.id)
                stream.respond(
                    WatchResponse(header: member.header(), watchID: number, canceled: true, cancelReason: reason)
                        .encoded())
                finishIfDone(stream)
            }
        }
        member.updateWatchedRevision()
    }
}
