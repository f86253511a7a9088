internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import LockServices
internal import MVCC
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
package import ServiceCore

/// holdfast.v1.Inspect: what the web page and `holdfast top` show. It reads only this member's state, so it works without a leader,
/// unless the request is linearizable.
package final class InspectService: Service {
    private unowned let member: ServiceHost
    private(set) var tracker: StallTracker

    package init(_ member: ServiceHost) {
        self.member = member
        tracker = StallTracker(after: member.settings.stuckAfterMilliseconds)
    }

    package var routes: [Route] {
        [
            // The overview does not wait for memory, because operators need it most when memory is short.
            .returning(.inspectCluster, overview),
            list(.inspectKeys) { listings, request, _ in
                request.deleted ? listings.deletedKeys(request) : listings.keys(request)
            },
            list(.inspectChanges) { listings, request, _ in listings.changes(request) },
            list(.inspectRevision) { listings, request, _ in listings.revision(request) },
            list(.inspectLeases) { listings, request, _ in listings.leases(request) },
            list(.inspectGroups) { listings, request, _ in listings.groups(request) },
            list(.inspectQueues) { listings, request, _ in listings.queues(request) },
            list(.inspectHistory, history), list(.inspectLocks, locks), list(.inspectMessages, messages),
        ]
    }

    /// The route of a list of what the caller may read.
    private func list<Response>(
        _ method: Method<InspectRequest, Response>,
        _ read: @escaping (Listings, InspectRequest, Call) throws(RequestError) -> Response
    ) -> Route {
        Route(method) { [self] request, call throws(RequestError) in
            try whenReadable(request, call) { [unowned self] () throws(RequestError) in
                call.respond(try read(listings(for: call), request, call).encoded())
            }
        }
    }

    private func whenReadable(
        _ request: InspectRequest, _ call: Call, _ body: @escaping () throws(RequestError) -> Void
    ) throws(RequestError) {
        if request.linearizable { member.list(call, body) } else { try member.listLocally(call, body) }
    }

    private func listings(for call: Call) throws(RequestError) -> Listings {
        let principal = member.isAuthEnabled ? try member.principal(of: call) : nil
        let node = member.node
        return try Listings(
            node.state, for: principal, node.state.revisionTimes, at: node.clusterTime(at: member.loop.now),
            member.header())
    }

    private func overview(_ request: InspectRequest, _ call: Call) throws(RequestError) -> ClusterOverview {
        let (deadlocks, stalls) = (member.deadlocks, tracker.stalls)
        let work =
            deadlocks.isEmpty && stalls.isEmpty
            ? [] : try listings(for: call).findings(of: deadlocks, stalls, unixNanoseconds: Clocks.realtime())
        let isForRoot = (try? member.requireRoot(call)) != nil
        var overview = call.memberFacts.overview(request, stuckWork: work, isForRoot: isForRoot)
        overview.header = member.header()
        overview.user = String(decoding: try member.user(of: call)?.utf8 ?? [], as: UTF8.self)
        return overview
    }

    private func history(_ listings: Listings, _ request: InspectRequest, _ call: Call) throws(RequestError)
        -> KeyHistory
    {
        try member.requireReadable(KeyRange(key: request.name), call)
        return listings.history(request)
    }

    private func locks(_ listings: Listings, _ request: InspectRequest, _ call: Call) throws(RequestError)
        -> LockListing
    {
        // Reject a lock that the user may not read, because an empty list would suggest that it is free.
        if request.exact, FencedLockQueue(request.name).map({ listings.mayRead($0.range) }) != true {
            try member.requireReadable(EtcdLockQueue(request.name).range, call)
        }
        var listing = listings.locks(request)
        listing.deadlocks = listings.texts(of: member.deadlocks, request)
        return listing
    }

    private func messages(_ listings: Listings, _ request: InspectRequest, _ call: Call) throws(RequestError)
        -> MessageListing
    {
        let topic = try Topic(named: String(decoding: request.name, as: UTF8.self))
        try member.requireReadable(topic.messages, call)
        return listings.messages(of: topic, request)
    }

    package func everySecond() {
        // A mirror keeps its copy outside this state, so it finds no stalls.
        let (state, now) = (member.node.state, member.node.clusterTime(at: member.loop.now))
        tracker.advance(on: state, at: now)
    }
}
