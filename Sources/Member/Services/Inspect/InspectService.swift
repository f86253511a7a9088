#if Mutations
    internal import Mutations
#endif

internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica

/// holdfast.v1.Inspect: what the web page and `holdfast top` show. It reads only this member's state, so it works without a leader,
/// unless the request is linearizable.
final class InspectService: Service {
    static let methods: [EtcdMethod] = [
        .inspectCluster, .inspectKeys, .inspectHistory, .inspectLocks, .inspectLeases, .inspectGroups, .inspectQueues,
        .inspectMessages,
    ]

    private unowned let member: ServiceHost
    private var times = RevisionTimes()

    init(_ member: ServiceHost) { self.member = member }

    @_optimize(none)
    func request(_ method: EtcdMethod, _ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        let request: InspectRequest = try member.decode(message)
        // Operators need the overview most when memory is short.
        guard method != .inspectCluster else { return try respond(method, request, call) }
        let body = { [unowned self] () throws(RequestError) in try respond(method, request, call) }
        #if Mutations
            if request.linearizable, hasMutation(.listingSkipsReadIndex) { return try member.listLocally(call, body) }
        #endif
        if request.linearizable { member.list(call, body) } else { try member.listLocally(call, body) }
    }

    @_optimize(none)
    private func respond(_ method: EtcdMethod, _ request: InspectRequest, _ call: Call) throws(RequestError) {
        let principal = member.isAuthEnabled ? try member.principal(of: call) : nil
        guard let node = member.node else { return }
        if method == .inspectCluster {
            var overview = call.memberFacts.overview()
            overview.header = member.header()
            overview.user = String(decoding: principal?.user.utf8 ?? [], as: UTF8.self)
            return call.respond(overview.encoded())
        }
        noteTime()
        let listings = try Listings(
            node.state, for: principal, times, at: node.clusterTime(at: member.loop.now), member.header())
        switch method {
        case .inspectKeys: call.respond(listings.keys(request).encoded())
        case .inspectHistory:
            try member.requireReadable(KeyRange(key: request.name), call)
            call.respond(listings.history(request).encoded())
        case .inspectLocks:
            // An empty list would say that the lock is free.
            if request.exact, FencedLockQueue(request.name).map({ listings.mayRead($0.range) }) != true {
                #if Mutations
                    if hasMutation(.unreadableLockLooksFree) { return call.respond(listings.locks(request).encoded()) }
                #endif
                try member.requireReadable(EtcdLockQueue(request.name).range, call)
            }
            call.respond(listings.locks(request).encoded())
        case .inspectLeases: call.respond(listings.leases(request).encoded())
        case .inspectQueues: call.respond(listings.queues(request).encoded())
        case .inspectMessages:
            let topic = try Topic(named: String(decoding: request.name, as: UTF8.self))
            #if Mutations
                if !listings.mayRead(topic.messages), hasMutation(.messagesCheckNoPermission) {
                    return call.respond(listings.messages(of: topic, request).encoded())
                }
            #endif
            try member.requireReadable(topic.messages, call)
            call.respond(listings.messages(of: topic, request).encoded())
        default: call.respond(listings.groups(request).encoded())
        }
    }

    func everySecond() { noteTime() }

    private func noteTime() {
        guard let node = member.node, node.raft.leader != nil else { return }
        times.note(
            node.state.revision, writtenBy: node.state.time, now: node.clusterTime(at: member.loop.now),
            unixNanoseconds: Clocks.realtime())
    }
}
