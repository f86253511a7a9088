package import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import MVCC
package import Observability
package import Raft
package import Reactor
public import Replica
package import ServerConfiguration

/// A member as its services see it. It owns the replica, the queue of its input, and the requests that wait for it. It has no socket and no disk.
///
/// The member passes calls and other input in, and carries out the replica's effects. It can read ``node``, but only this class changes it.
/// Only the loop's thread may use this class.
public final class ServiceHost {
    package let settings: ServerSettings
    package let loop: EventLoop
    package let log: Logger
    package let tokenIssuer: TokenIssuer
    let responseBytesMax: Int
    private let sliceMax: Int
    public let requestTimeout: Duration

    package let id: MemberID
    package let clusterID: UInt64
    public internal(set) var node: ReplicaNode
    var flags = ReplicaFlags()
    package var inputs = InputQueue()
    /// Each write and each response is encoded into these, so that it needs no allocation.
    var buffers = (head: [UInt8](), command: [UInt8](), response: [UInt8]())
    /// The last cursor that a response has got, encoded as a field of its header.
    var lastCursor = (history: 0 as UInt64, revision: Revision.zero, field: [UInt8]())
    /// The origin of the last audited write, with the number of its connection.
    var lastOrigin: (connection: UInt32, origin: WriteOrigin)?
    public internal(set) var condition: MemberCondition
    var unmetAtLastTurn: MemberRequirements = []
    var deferred: DeferredCalls
    package var waiting = WaitingCalls()

    private let serviceTypes: [any Service.Type]
    package private(set) lazy var services = ServiceTable(serviceTypes, of: self)
    private(set) lazy var logins = Logins(self)
    /// The requests that wait for the replica, by the number of their ``RequestID``.
    package var pending: IntegerMap<PendingRequest>
    var internalRequests: UInt32 = 0
    var revisionWaits: IntegerMap<RevisionWait>
    var revisionWaitsSeen = Revision.zero
    /// Users and roles at the last check of the open calls.
    var permissionsVersion = PermissionsVersion()
    /// Since when there has been no leader for streams that require one.
    var leaderlessSince: Instant?
    var hasHadLeader = false
    var divertedWrites = DivertedWrites()
    public internal(set) var metrics = RequestMetrics()

    public internal(set) var quota: StoreQuota
    package var room = StoreRoom()
    var roomWork = RoomWork()
    /// What takes most of a store that is nearly full, as of the last second; otherwise empty.
    public internal(set) var usageText = ""
    var autoCompaction: AutoCompaction

    public let memory: MemoryLedger
    /// Whether another member has reported ``isOutOfMemory``. The NOSPACE alarm then stays.
    public var isPeerOutOfMemory = false
    var isEvicting = false
    var feeds = FeedScan()
    var consumers = ConsumerScan()
    package private(set) lazy var largeResponses = LargeResponses(self)

    package init(
        serving types: [any Service.Type], _ setup: ServiceSetup, node: ReplicaNode, entries: [Entry],
        clusterID: UInt64, isInitialMember: Bool
    ) {
        serviceTypes = types
        (settings, loop, log, memory) = (setup.settings, setup.loop, setup.log, setup.memory)
        (tokenIssuer, responseBytesMax, requestTimeout) = (
            setup.tokenIssuer, setup.responseBytesMax, setup.requestTimeout
        )
        sliceMax = setup.sliceMax
        (id, self.clusterID, self.node) = (node.id, clusterID, node)
        (pending, revisionWaits) = (IntegerMap(seed: setup.seeds.requests), IntegerMap(seed: setup.seeds.revisionWaits))
        condition = MemberCondition(node, entries: entries, isInitialMember: isInitialMember)
        deferred = DeferredCalls(
            bytesMax: min(32 << 20, setup.memory.parts.clients) + 2 * setup.settings.requestBytesMax)
        quota = StoreQuota(bytesMax: setup.settings.quotaBytes)
        autoCompaction = AutoCompaction(setup.settings.autoCompaction)
        readFlags()
        measureRoom()
        unmetAtLastTurn = condition.unmet
        // Create the services now, so that watchers begin at the revision of the start.
        _ = services
    }

    /// The size of a page, or of one turn's part of a long job.
    @inline(__always)
    package func slice(_ usual: Int) -> Int { min(usual, sliceMax) }

    /// Ends the threads of the services.
    public func stop() {
        for service in services.all { service.stop() }
    }

    /// Call this in each turn, after everything that the turn has applied.
    public func endTurn() {
        followCondition()
        resumeRevisionWaits()
        checkOpenCalls()
        keepRoom()
        for service in services.all { service.endTurn() }
        largeResponses.advance()
        services.batches.sendResults()
    }

    /// Call this about once a second.
    public func everySecond() {
        endCallsThatRequireLeader()
        maintainStore()
        expireRevisionWaits()
        largeResponses.endHopeless()
        expireRequestIDs()
        for service in services.all { service.everySecond() }
    }

    /// The number of clients' writes that wait for their result.
    public var pendingWrites: Int {
        pending.keys { if case .call(_, _, isWrite: true, _) = $1 { true } else { false } }.count
    }

    /// For the later steps of a call that takes long: rejects them after a CORRUPT alarm, or once a migration has begun.
    package func checkReliable() throws(RequestError) {
        if condition.unmet.contains(.noCorruptAlarm) { throw RequestError(EtcdError.corrupt) }
        if isMigrating { throw .closedForMigration }
    }
}
