internal import ClientCore
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Reactor
internal import TLS

/// The client's thread: the connections to all members, and all calls.
///
/// ``CallRouter`` decides what to do, and the engine does it.
package final class Engine {
    let loop: EventLoop
    let configuration: ClientConfiguration
    /// Nil if no endpoint uses TLS.
    let tls: TLSContext?
    var router: CallRouter
    var addresses: AddressBook<SocketAddress>
    /// Nil until there are two links.
    var majority: ClusterMajority?
    var followed = FollowedCluster()
    /// The endpoints that have rejected this client since they were connected, because it belongs to another cluster.
    var foreign: Set<EndpointID> = []
    var channels: [Channel?]
    /// Addresses that accepted a connection but never responded, the latest one last.
    var doubtful: [EndpointID: DoubtfulAddresses] = [:]
    /// How many attempts to connect have timed out in a row.
    var connectTimeouts: [EndpointID: Int] = [:]
    /// Connections that get no new calls: replaced ones, until their calls have ended, and candidates.
    var retired: [Channel] = []
    /// The attempts of the links that have no connection yet.
    var attempts: [EndpointID: DestinationAttempt] = [:]
    /// The links that a lookup has just added, and that need no lookup of their own.
    var newLinks: Set<EndpointID> = []
    var calls: [RoutedCallID: PendingCall] = [:]
    var inputs: [CallRouter.Input] = []
    var isFeeding = false
    /// Why each endpoint has no connection, as last logged.
    var loggedProblems: [EndpointID: String] = [:]
    private(set) var isClosed = false
    private var toFlush: [Channel] = []
    private var timer: (id: TimerID, due: Instant)?
    var numbering = RequestIDAllocator()
    var login = Login()
    var states = ConnectionStatePublisher()
    private var keepers: [LeaseID: LeaseKeeper] = [:]
    /// The number of the last call that the engine made for itself. These numbers are far above those of all other calls.
    var lastOwnTicket: UInt64 = 1 << 62

    init(_ loop: EventLoop, _ configuration: ClientConfiguration) throws(HoldfastError) {
        self.loop = loop
        self.configuration = configuration
        do throws(TLSError) {
            let isWanted = configuration.endpoints.contains(where: configuration.isSecure)
            tls =
                isWanted
                ? try TLSContext(configuration.tls.options, awaitingRenewal: configuration.renewalTimeout) : nil
        } catch {
            throw HoldfastError(.invalidArgument, .notApplied, "TLS cannot be used: \(error)")
        }
        login.hasCertificate = configuration.tls.certificateFile != nil
        router = CallRouter(
            endpoints: configuration.endpoints.count, failsOver: configuration.retries, seed: SystemRandom.seed())
        addresses = AddressBook(endpoints: configuration.endpoints.count)
        majority = ClusterMajority(endpoints: configuration.endpoints.count)
        channels = Array(repeating: nil, count: configuration.endpoints.count)
        loop.onEndOfTurn { [unowned self] in endTurn() }
        feed(.tick)
    }

    var now: Instant { loop.now }

    // MARK: Leases

    /// Renews a session's lease until that ends.
    package func keep(_ session: RenewedSession) { keepers[session.lease] = LeaseKeeper(session, on: self) }

    func giveBack(_ lease: LeaseID) { keepers[lease]?.stop() }

    func end(_ lease: LeaseID, after time: Duration, because reason: String) {
        keepers[lease]?.end(after: time, because: reason)
    }

    /// Revokes the lease of a lost session as soon as the cluster responds. No lease expires during an outage, so its
    /// locks would otherwise stay for most of a TTL afterwards.
    func revoke(_ lease: LeaseID, _ backoff: Backoff = Backoff(from: .milliseconds(200))) {
        var request = CallRequest(
            method: .leaseRevoke, message: LeaseRevokeRequest(id: lease.number).encoded(), timeout: .seconds(3_600),
            grants: .none)
        request.isWrite = true
        request.takesID = false
        _ = beginOwn(request) { [weak self] result in
            // Retry after a temporary error, such as a full disk.
            guard case .failure(let error) = result, error.isPassing else { return }
            var backoff = backoff
            let pause = backoff.next()
            _ = self?.schedule(after: pause) { [backoff] in self?.revoke(lease, backoff) }
        }
    }

    func forget(_ lease: LeaseID) { keepers[lease] = nil }

    /// Renews all leases now, to find out which sessions are still valid.
    func renewLeases() { for keeper in orderedKeepers { keeper.renewNow() } }

    private var orderedKeepers: [LeaseKeeper] { keepers.sorted { $0.key.number < $1.key.number }.map(\.value) }

    func schedule(after time: Duration, _ action: @escaping () -> Void) -> TimerID {
        loop.schedule(after: time, action)
    }

    func cancel(_ timer: TimerID) { loop.cancel(timer) }

    // MARK: Turns

    func addToFlush(_ channel: Channel) { toFlush.append(channel) }

    private func endTurn() {
        // Flushing can end calls, whose owners then start new ones.
        while !toFlush.isEmpty {
            var channels: [Channel] = []
            swap(&channels, &toFlush)
            for channel in channels { channel.flush() }
        }
        states.note(isReached: router.isReached)
        setTimer()
    }

    private var open: [Channel] { channels.compactMap { $0 } + retired }

    private func setTimer() {
        var due = router.nextDue?.nanoseconds
        for channel in open {
            if let deadline = channel.nextDeadline { due = min(due ?? deadline, deadline) }
        }
        guard let due = due.map(Instant.init(nanoseconds:)) else { return }
        if let timer {
            guard due < timer.due else { return }
            loop.cancel(timer.id)
        }
        timer = (loop.schedule(at: due) { [unowned self] in timerIsDue() }, due)
    }

    private func timerIsDue() {
        timer = nil
        for channel in open where (channel.nextDeadline ?? .max) <= now.nanoseconds {
            channel.checkDeadlines()
        }
        feed(.tick)
    }

    /// Releases the client ID, and then stops. If the release takes too long, the cluster removes the ID later.
    func stop() {
        guard router.isReached, let client = numbering.close() else { return loop.stop() }
        var message = CloseRequest()
        message.client = client
        let request = CallRequest(
            method: .operationsClose, message: message.encoded(), timeout: Self.closeTimeout,
            grants: .none)
        _ = beginOwn(request) { [unowned self] _ in loop.stop() }
        // Limit the wait here, because a new login would have the timeout of ordinary requests.
        loop.schedule(after: Self.closeTimeout) { [unowned self] in loop.stop() }
    }

    private static let closeTimeout: Duration = .milliseconds(500)

    /// Ends all calls and connections, because ``HoldfastClient/run()`` ends.
    func close() {
        isClosed = true
        let stopped = HoldfastError(.notRunning, .notApplied, "the client was stopped")
        for keeper in orderedKeepers { keeper.end(stopped) }
        for call in calls.values.sorted(by: { $0.ticket < $1.ticket }) {
            guard calls.removeValue(forKey: call.ticket) != nil else { continue }
            let mayBeApplied = call.request.isWrite && call.attempts > 0
            call.finish(
                .failure(HoldfastError(.notRunning, mayBeApplied ? .unknown : .notApplied, "the client was stopped")))
        }
        calls = [:]
        states.end()
        loop.closeAll()
    }
}
