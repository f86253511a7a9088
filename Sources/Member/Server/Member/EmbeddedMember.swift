internal import LinuxSystem
internal import Observability
internal import Reactor
public import ServerConfiguration
internal import Synchronization

/// A member on its own thread within another program, for tests of code that uses the store.
///
/// It keeps its data in a directory, as every member does, and serves clients at a given port or one that the kernel chooses.
public final class EmbeddedMember {
    /// Why the member does not serve clients.
    public struct Failure: Error, Sendable, CustomStringConvertible {
        public var description: String
    }

    /// State that the member's thread shares with other threads.
    final class Shared: Sendable {
        struct State {
            var address: SocketAddress?
            var isReady = false
            var exit: MemberExit?
            var failure: StartError?
            var log: [UInt8] = []
            var running: (handle: LoopHandle, member: LoopConfined<MemberProcess>)?

            /// Why the member did not start, or stopped without being asked to.
            var ending: StartError? {
                if case .failed(let code, let message) = exit { return StartError(message, code: code) }
                return failure
            }
        }

        let state = Mutex(State())
    }

    let shared = Shared()
    let address: SocketAddress
    private var thread: SystemThread?
    private var isStopping = false

    /// The address for clients, as `host:port`.
    public var endpoint: String { address.description }

    /// Settings for a cluster of one member, with ports that the kernel chooses and timeouts that suit tests.
    public static func settings(dataDirectory: String) -> ServerSettings {
        let nowhere = Endpoint(host: .ipv4(0x7F00_0001), port: 0)
        var settings = ServerSettings(name: "m0", dataDirectory: dataDirectory)
        settings.listenClientURLs = [nowhere]
        settings.listenPeerURLs = [nowhere]
        settings.initialCluster = InitialCluster(token: "test", members: [.init(name: "m0", peerURLs: [nowhere])])
        settings.heartbeatMilliseconds = 50
        // A leader steps down if one flush to disk takes longer than this. With a shorter timeout that would happen now
        // and then on a busy machine.
        settings.electionMilliseconds = 500
        settings.watchProgressMilliseconds = 200
        settings.bcryptCost = 4
        // A paused member must not respond to pings either.
        settings.connectionThreads = 0
        return settings
    }

    /// Starts the member and waits until it serves clients, at most a minute: it may be a debug build on a busy machine.
    public init(_ settings: ServerSettings) throws {
        let shared = shared
        thread = try SystemThread(name: "member") { Self.run(settings, shared) }
        for _ in 0..<30_000 where shared.state.withLock({ $0.address == nil && $0.ending == nil }) {
            Clocks.sleep(.milliseconds(2))
        }
        guard let address = shared.state.withLock({ $0.address }) else {
            Self.end(shared)
            if let thread = thread.take() { thread.join() }
            throw shared.state.withLock { $0.ending } ?? StartError("it does not serve clients", code: 1)
        }
        self.address = address
        // The port opens before the election. Callers expect that a member which needs no other one is the leader.
        guard settings.initialCluster.members.count == 1 else { return }
        for _ in 0..<5_000 where shared.state.withLock({ !$0.isReady && $0.ending == nil }) {
            Clocks.sleep(.milliseconds(2))
        }
    }

    deinit { stop() }

    /// Asks the member to stop, as a signal does.
    func beginStop() {
        // A second signal would stop the member at once, and a closure that is posted to a stopped loop keeps its member in memory.
        guard !isStopping else { return }
        isStopping = true
        Self.end(shared)
    }

    /// Stops the member and waits until it has stopped.
    public func stop() {
        beginStop()
        join()
    }

    /// Waits until the member has stopped.
    func join() { if let thread = thread.take() { thread.join() } }

    private static func end(_ shared: Shared) {
        guard let running = shared.state.withLock({ $0.running }) else { return }
        let member = running.member
        running.handle.post { member.value.leave(because: .terminate) }
    }

    private static func run(_ settings: ServerSettings, _ shared: Shared) {
        let log = Logger(component: "member", now: { 0 }) { line in
            shared.state.withLock { $0.log += line }
            let text = String(decoding: line, as: UTF8.self)
            if !text.ranges(of: "ready to serve client requests").isEmpty {
                shared.state.withLock { $0.isReady = true }
            }
            guard let address = clientAddress(in: text) else { return }
            shared.state.withLock { $0.address = address }
        }
        do throws(StartError) {
            let member = try MemberProcess(settings: settings, log: log, waitsForClients: true)
            let handle = member.loop.handle
            shared.state.withLock { $0.running = (handle, LoopConfined(member, to: handle)) }
            let exit = member.run()
            shared.state.withLock {
                $0.exit = exit
                $0.running = nil
            }
        } catch {
            shared.state.withLock { $0.failure = error }
        }
    }

    /// The address in the log line that reports the client port; nil for other lines.
    private static func clientAddress(in line: String) -> SocketAddress? {
        guard let urls = line.ranges(of: "client_urls=").first,
            let start = line[urls.upperBound...].ranges(of: "://").first
        else { return nil }
        return SocketAddress(String(line[start.upperBound...].prefix { !$0.isWhitespace && $0 != "\"" }))
    }
}
