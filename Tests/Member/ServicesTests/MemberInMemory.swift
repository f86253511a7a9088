import Coordination
import Determinism
import EtcdAPI
import GRPC
import Observability
import Protobuf
import Raft
import Reactor
import Replica
import ServerConfiguration
import Storage
import StorageTestKit
import Testing

@testable import Services
@testable import ServiceCore
@testable import OperatorServices

/// The services of a cluster of one member, on a simulated disk and without sockets. Nothing happens between calls of ``settle()``.
final class MemberInMemory {
    let host: ServiceHost
    private(set) lazy var connection = RecordingConnection(in: host.memory)
    private let clock: ManualClock
    private let flags: [String]
    private var disk: SimulatedDisk
    private var operations: [DiskOperation]

    static let requestsPendingMax = 200

    struct NotStarted: Error {}

    private static func setUp(_ flags: [String], _ clock: ManualClock) throws -> ServiceSetup {
        guard case .run(let settings, _) = ServerSettings.parse(arguments: flags + ["--bcrypt-cost=4"]) else {
            throw NotStarted()
        }
        return try ServiceSetup(
            settings, EventLoop(clock: .hand(clock)), Logger(component: "test", now: { 0 }, sink: { _ in }),
            responseBytesMax: 1 << 30, memoryLimit: settings.memoryLimit.bytes(available: 1 << 40))
    }

    deinit { host.stop() }

    /// A member that continues from the state of another one.
    init(copying other: MemberInMemory, flags: [String]? = nil) throws {
        (self.flags, clock) = (flags ?? other.flags, ManualClock(at: other.clock.now))
        (disk, operations) = (other.disk, other.operations)
        host = ServiceHost(
            try Self.setUp(self.flags, clock), node: other.host.node, entries: [], clusterID: 7, isInitialMember: true)
        host.condition = other.host.condition
    }

    /// - Parameters:
    ///   - voters: with more than one there is never a leader.
    ///   - earlier: a member of another release, from whose disk this one starts.
    ///   - settles: if not, it has not applied its log yet.
    ///   - joins: whether it was added to a cluster that never sends it anything.
    ///   - knowsRestrictions: if not, it does not look ahead in its log, like a member that receives it from the leader.
    init(
        flags: [String] = [], voters: UInt64 = 1, commandSet: CommandSet = .current,
        after earlier: MemberInMemory? = nil, settles: Bool = true, joins: Bool = false, knowsRestrictions: Bool = true
    ) throws {
        let now = Instant(nanoseconds: 1_000_000_000)
        var disk = earlier?.disk ?? SimulatedDisk()
        let (id, ids) = (MemberID(1), (1...voters).map { MemberID($0) })
        let members = Configuration(
            voters: ids, addresses: ids.map { .init(member: $0, peerURLs: ["http://127.0.0.\($0.rawValue):2380"]) })
        var options = Replica.Options()
        options.requestsPendingMax = Self.requestsPendingMax
        options.commandSet = commandSet
        var recovery = ReplicaRecovery(
            member: id, options: options,
            storage: DurableLog(options: Self.storage, identity: Identity(clusterID: 7, memberID: id, storeID: 1)),
            start: joins ? .existingCluster : .newCluster(members),
            description: MemberDescription(name: "m1", clientURLs: [], version: ""),
            seed: 1)
        var progress = recovery.begin(now: now)
        while case .working(let operations) = progress, !operations.isEmpty {
            progress = recovery.completed(operations.map { disk.perform($0) }, now: now)
        }
        guard case .ready(let node, let recovered, let operations) = progress else { throw NotStarted() }
        (self.flags, clock, self.disk, self.operations) = (flags, ManualClock(at: now), disk, operations)
        host = ServiceHost(
            try Self.setUp(flags, clock), node: node, entries: knowsRestrictions ? recovered.entries : [], clusterID: 7,
            isInitialMember: !joins)
        guard settles else { return }
        for _ in 0..<100 {
            host.enqueueTick()
            settle()
        }
        try #require(host.node.raft.isLeader == (voters == 1 && !joins))
    }

    private static var storage: StorageOptions {
        var options = StorageOptions()
        (options.segmentBytes, options.batchBytesMax, options.entryBytesMax, options.fillBytes) = (
            64 << 10, 8_192, 4_096, 4_096
        )
        options.longEntryBytesMax = 2 << 20
        return options
    }

    /// Begins a call with one request.
    func request(_ method: AnyMethod, _ request: some ProtobufMessage, token: [UInt8]? = nil) throws -> RecordedCall {
        let call = try connection.begin(method)
        call.token = token
        request.encoded().withUnsafeBytes { host.request(call.method, $0, call.call) }
        return call
    }

    /// Begins a call with a stream of requests, sends them, and ends the stream.
    func stream(_ method: AnyMethod, _ requests: [some ProtobufMessage], token: [UInt8]? = nil) throws -> RecordedCall {
        let call = try connection.begin(method)
        call.token = token
        host.open(call.method, call.call)
        for request in requests { request.encoded().withUnsafeBytes { host.message(call.method, $0, call.call) } }
        host.halfClosed(call.method, call.call)
        return call
    }

    /// Applies a command that no client has sent.
    @discardableResult
    func apply(_ command: Command) throws -> Outcome {
        var reply: Reply?
        host.submit(.write(command: command.encode())) { reply = $0 }
        settle()
        guard case .applied(let outcome) = reply else { throw NotStarted() }
        return outcome
    }

    /// Fires the timers, and steps nothing.
    func advanceClock(by time: Duration) throws {
        clock.advance(by: time)
        try host.loop.turn(waitingAtMost: .zero)
    }

    /// Lets time pass, and fires the timers.
    func pass(_ time: Duration) throws {
        try advanceClock(by: time)
        host.enqueueTick()
        host.everySecond()
        settle()
    }

    /// Lets time pass with the member at work. Of one long ``pass(_:)``, cluster time counts a second at most.
    func run(seconds: Int) throws {
        for _ in 0..<seconds * 20 { try pass(.milliseconds(50)) }
    }

    /// Runs turns until the call has ended, or for so many that it must wait for something else.
    func finish(_ call: RecordedCall, turns: Int = 200) {
        for _ in 0..<turns where call.status == nil { settle() }
    }

    /// Runs turns until no input and no disk operation is left.
    func settle() {
        for _ in 0..<1_000 {
            finishDiskOperations()
            let isIdle = stepInputs().isEmpty
            host.endTurn()
            if isIdle { return finishBackups() }
        }
        Issue.record("the member does not become idle")
    }

    /// Backups are built on another thread.
    private func finishBackups() {
        while let thread = host.services.find(MaintenanceService.self).backupThread, thread.outstanding > 0 {
            #expect(throws: Never.self) { try host.loop.turn(waitingAtMost: .milliseconds(100)) }
        }
    }

    /// Performs the outstanding disk operations. The replica learns of it in the next step.
    func finishDiskOperations() {
        host.enqueue(completions: operations.map { disk.perform($0) })
        operations = []
    }

    /// Steps the replica with the collected input, and returns that input. Writes then wait for the disk.
    @discardableResult
    func stepInputs() -> [Replica.Input] {
        var inputs: [Replica.Input] = []
        host.drainInputs { input in
            inputs.append(input)
            let effects = host.step(input, now: host.loop.now, boottime: nil)
            operations += effects.disk
            for result in effects.results { host.complete(result) }
        }
        return inputs
    }
}
