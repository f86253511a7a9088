internal import LinuxSystem
internal import Synchronization

/// A status request to one member on a separate thread, so that several members can be queried in parallel.
final class MemberRequest {
    private final class Response: Sendable {
        let report = Mutex<MemberReport?>(nil)
    }

    private let name: String
    private let response = Response()
    private var thread: SystemThread?

    init(_ name: String, at address: SocketAddress, _ credentials: Credentials? = nil, timeout: Duration)
        throws(SystemError)
    {
        self.name = name
        let response = self.response
        thread = try SystemThread(name: "ask status") {
            let report = MemberProbe(name, at: address, credentials).ask(timeout: timeout, withRead: false)
            response.report.withLock { $0 = report }
        }
    }

    /// Blocks until the member has responded or the request has timed out.
    func wait() -> MemberReport {
        if let thread = thread.take() { thread.join() }
        return response.report.withLock { $0 } ?? MemberReport(name: name)
    }
}
