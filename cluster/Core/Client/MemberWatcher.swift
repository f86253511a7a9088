internal import LinuxSystem
internal import Synchronization

/// A thread that requests the status of one member regularly, so that readers of the last report never wait for a slow member.
final class MemberWatcher {
    private final class Shared: Sendable {
        struct State {
            var report: MemberReport?
            var isStopped = false
        }

        let state = Mutex(State())
    }

    /// The delay between two requests.
    static let pauseMilliseconds: Int32 = 200
    static let timeout = Duration.milliseconds(700)

    private let shared = Shared()
    private var thread: SystemThread?

    init(_ name: String, at address: SocketAddress, _ credentials: Credentials? = nil) throws(SystemError) {
        let shared = shared
        thread = try SystemThread(name: "watch status") {
            let probe = MemberProbe(name, at: address, credentials)
            while !shared.state.withLock({ $0.isStopped }) {
                let report = probe.ask(timeout: Self.timeout, withRead: true)
                shared.state.withLock { $0.report = report }
                Deadline.sleep(milliseconds: Self.pauseMilliseconds)
            }
        }
    }

    /// The last report; nil before the first.
    var report: MemberReport? { shared.state.withLock { $0.report } }

    /// Discards the report, because it is from an earlier process of the member.
    func forget() { shared.state.withLock { $0.report = nil } }

    func stop() { shared.state.withLock { $0.isStopped = true } }

    /// Waits for the thread to end, after ``stop()``. This takes at most three timeouts.
    func join() {
        if let thread = thread.take() { thread.join() }
    }
}
