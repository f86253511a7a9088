import Determinism
import Dispatch
import LinuxSystem
import MVCC
import Reactor
import Synchronization
import Testing
import TimeTestKit

@testable import LocalCluster
@testable import Server
@testable import ServerConfiguration
@testable import Services
@testable import ServiceCore
@testable import UserServices
@testable import LockServices
@testable import TopicServices

/// A member on a separate thread in the test's process. The kernel chooses its client port.
final class ServedMember {
    private let member: EmbeddedMember
    private var shared: EmbeddedMember.Shared { member.shared }

    var address: SocketAddress { member.address }

    /// Starts the member and waits until it accepts requests. Other members of the cluster, if there are any, do not exist.
    convenience init(
        in directory: String, others: Int = 0, token: String = "test",
        adjusting: (inout ServerSettings) -> Void = { _ in }
    ) throws {
        var settings = Self.settings(directory, others, token: token)
        adjusting(&settings)
        try self.init(settings)
    }

    /// Starts the member with settings whose client port is 0.
    init(_ settings: ServerSettings) throws { member = try EmbeddedMember(settings) }

    /// Its complete log.
    var log: String { String(decoding: shared.state.withLock { $0.log }, as: UTF8.self) }

    /// Runs the body with a member in a temporary directory.
    static func with(
        others: Int = 0, adjusting: (inout ServerSettings) -> Void = { _ in }, _ body: (ServedMember) throws -> Void
    ) throws {
        try withDirectory { directory in
            let member = try ServedMember(in: directory, others: others, adjusting: adjusting)
            do {
                try body(member)
            } catch {
                try member.stop()
                throw error
            }
            try member.stop()
        }
    }

    static func withDirectory(_ body: (String) throws -> Void) throws {
        let name = "holdfast-test-\(String(SystemRandom.seed(), radix: 36))"
        defer {
            try? Directory.open("/tmp").removeTree(DirectoryItem(name: name, kind: .directory, size: 0))
        }
        try body("/tmp/\(name)")
    }

    /// Reads internal data of the member on its event loop.
    private func ask<Response: Sendable>(_ query: @escaping @Sendable (MemberServer) -> Response) throws -> Response {
        let known = shared.state.withLock { $0.running }
        let running = try #require(known)
        let member = running.member
        let box = Box<Response>()
        running.handle.post {
            box.result.withLock { $0 = member.value.server.map(query) }
            box.responded.signal()
        }
        try #require(
            box.responded.wait(timeout: .now() + .milliseconds(Duration.testTimeout.inMilliseconds)) == .success)
        let response = box.result.withLock { $0 }
        return try #require(response)
    }

    private final class Box<Response: Sendable>: Sendable {
        let result = Mutex<Response?>(nil)
        let responded = DispatchSemaphore(value: 0)
    }

    /// Whether the pause of the member's event loop has started and has ended.
    final class Sleep: Sendable {
        private let isOver = Atomic(false)
        private let wakeUp = DispatchSemaphore(value: 0)
        let began = DispatchSemaphore(value: 0)

        var lasts: Bool { !isOver.load(ordering: .acquiring) }

        /// Ends the pause early.
        func end() { wakeUp.signal() }

        fileprivate func pass(_ duration: Duration) {
            began.signal()
            _ = wakeUp.wait(timeout: .now() + .milliseconds(duration.inMilliseconds))
            isOver.store(true, ordering: .releasing)
        }
    }

    /// Blocks the member's event loop for this time, so that it responds neither to clients nor to other members.
    func sleep(for duration: Duration) throws -> Sleep {
        let running = try #require(shared.state.withLock { $0.running })
        let sleep = Sleep()
        running.handle.post { sleep.pass(duration) }
        try #require(sleep.began.wait(timeout: .now() + .milliseconds(Duration.testTimeout.inMilliseconds)) == .success)
        return sleep
    }

    /// Leaves the cluster without a leader for the rest of the test, starting soon.
    func simulateLeaderLoss() { member.simulateLeaderLoss(for: .seconds(3_600)) }

    /// Advances cluster time, and waits until the leases that expire in this time have expired.
    func advance(by duration: Duration) throws {
        let done = DispatchSemaphore(value: 0)
        member.advance(by: duration, then: { done.signal() })
        try #require(done.wait(timeout: .now() + .milliseconds(Duration.testTimeout.inMilliseconds)) == .success)
    }

    /// Checks passwords at normal priority. On a busy machine the usual thread gets a ninth of the processor time of others.
    func raisePasswordPriority() throws {
        _ = try ask { member in
            member.host.services.find(AuthService.self).passwordThread = try? WorkerThread(
                name: "passwords", for: member.loop)
            return true
        }
    }

    /// Records one failed login of this machine with a time in the future, so that the member forgets none during the test.
    func keepLoginFailures() throws {
        _ = try ask { member in
            let host = SocketAddress.loopback(port: 0).origin
            member.host.services.find(AuthService.self).failures.note(host, now: member.loop.now + Duration.forever)
            return true
        }
    }

    func watchStreamCount() throws -> Int { try ask { $0.host.services.watch.watchers.streamCount } }

    /// The number of calls that wait for locks and elections.
    func lockCallCount() throws -> Int { try ask { $0.host.services.find(EtcdLocksService.self).waiters.count } }

    func subscriptionCount() throws -> Int {
        try ask { $0.host.waiting.ordered.count { $0.kind == .subscription } }
    }

    /// Pending output for HTTP/1.1 clients.
    func webPendingBytes() throws -> Int { try ask { $0.sessions.web.values.reduce(0) { $0 + $1.pendingBytes } } }

    func backlogBytes() throws -> Int { try ask { $0.backlog.bytes } }

    /// Starts a graceful stop, like a signal.
    func beginStop() { member.beginStop() }

    /// Stops the member and waits until it has ended.
    func stop() throws {
        member.stop()
        let exit = try #require(shared.state.withLock { $0.exit })
        guard case .stopped = exit else {
            Issue.record("it did not stop as asked: \(exit)")
            return
        }
    }

    /// Waits until the member exits on its own and returns the reason.
    func ending() -> StartError? {
        member.join()
        return shared.state.withLock { $0.ending }
    }

    static func settings(_ directory: String, _ others: Int = 0, token: String = "test") -> ServerSettings {
        var settings = EmbeddedMember.settings(dataDirectory: directory)
        let peers = (0...others).map { number in
            // No process listens on the lowest ports of this machine.
            InitialCluster.Member(
                name: "m\(number)", peerURLs: [Endpoint(host: .ipv4(0x7F00_0001), port: UInt16(number))])
        }
        settings.initialCluster = InitialCluster(token: token, members: peers)
        // Most machines have enough cores for connection threads. The tests of the client library run without them.
        settings.connectionThreads = 2
        if others == 0 {
            // A sole voter leads at once. The election timeout only limits how long a flush and a request can take.
            settings.electionMilliseconds = 50_000
            settings.leaseMinMilliseconds = 1_000
        }
        return settings
    }
}
