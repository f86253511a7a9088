internal import LinuxSystem
internal import Reactor
internal import Synchronization

/// A proxy between clients and a server, on its own thread. It can delay traffic and close connections without informing either side.
///
///     client ◄──► Passage ◄──► server
package final class Line: Sendable {
    private let exchange: LoopConfined<Exchange>
    private let handle: LoopHandle
    private let thread: Mutex<SystemThread?>
    /// The address at which clients reach the server, as `host:port`.
    package let endpoint: String

    /// - Parameter endpoint: the address on which the server listens.
    package init(to endpoint: String) throws {
        let loop = try EventLoop()
        let exchange = try Exchange(loop, to: SocketAddress.resolve(endpoint).get()[0])
        self.endpoint = exchange.address.description
        handle = loop.handle
        let confined = LoopConfined(exchange, to: loop.handle)
        self.exchange = confined
        thread = Mutex(try SystemThread(name: "line") { confined.value.run() })
    }

    deinit { stop() }

    /// Delays all further responses by `delay`. Takes effect shortly after the call.
    package func delayResponses(by delay: Duration) { post { $0.delay = delay } }

    /// Closes all connections shortly after the call. Clients can reconnect.
    package func cut() { post { $0.cut() } }

    /// Drops all further responses on the connections that are open.
    package func silence() { post { $0.silence() } }

    /// Resets all open streams with an HTTP/2 error code shortly after the call. The connections stay open.
    package func resetStreams(_ code: UInt32) { post { $0.resetStreams(code) } }

    /// Injects a fault at the given call, counted from 1 over all connections.
    package func plan(_ fault: CallFault, at call: Int) { post { $0.plan = (fault, call) } }

    /// Returns the number of pings that clients sent while no call was open.
    package func countIdlePings() async -> Int {
        await withCheckedContinuation { response in post { response.resume(returning: $0.idlePings) } }
    }

    /// Returns the number of calls so far.
    package func countCalls() async -> Int {
        await withCheckedContinuation { response in post { response.resume(returning: $0.calls) } }
    }

    /// Closes all connections and waits until the thread has ended.
    package func stop() {
        guard let thread = thread.withLock({ $0.take() }) else { return }
        post { $0.stop() }
        thread.join()
    }

    private func post(_ work: @escaping @Sendable (Exchange) -> Void) {
        let exchange = exchange
        handle.post { work(exchange.value) }
    }
}
