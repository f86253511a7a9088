public import LinuxSystem
internal import Reactor
internal import Synchronization

/// A TCP proxy between processes of this machine, on its own thread. Each route has an address to connect to and a target; the links between both
/// processes decide what passes.
///
/// The kernel's socket tables identify the connecting process. So any program can be tested, without changes to its protocol.
public final class FaultProxy: Sendable {
    public struct Route: Hashable, Sendable {
        /// The member behind the route.
        public var place: Int
        public var entrance: SocketAddress
        public var target: SocketAddress
        /// The member that uses the route. If nil, it is looked up for each connection, which requires reading the kernel's socket table.
        public var caller: Int?

        public init(to place: Int, at target: SocketAddress, entrance: SocketAddress, for caller: Int? = nil) {
            self.place = place
            self.caller = caller
            self.entrance = entrance
            self.target = target
        }
    }

    /// Data that the proxy's thread shares with others.
    final class Callers: Sendable {
        private let places = Mutex<[Int32: Int]>([:])

        var known: [Int32: Int] { places.withLock { $0 } }

        func know(_ pid: Int32, as place: Int) {
            places.withLock { places in
                // The kernel reuses process IDs, and each member has one process.
                for (old, other) in places where other == place { places[old] = nil }
                places[pid] = place
            }
        }
    }

    private let callers = Callers()
    private let handle: LoopHandle
    private let proxyConnections: LoopConfined<ProxyConnections>
    private let thread: Mutex<SystemThread?>

    /// Listens on all routes. No link has a fault at first.
    public init(_ routes: [Route]) throws(SystemError) {
        let loop = try EventLoop()
        let proxyConnections = LoopConfined(try ProxyConnections(routes, callers, on: loop), to: loop.handle)
        handle = loop.handle
        self.proxyConnections = proxyConnections
        thread = Mutex(try SystemThread(name: "relay") { proxyConnections.value.run() })
    }

    deinit { stop() }

    /// Assigns further connections of this process to a member. Unknown processes count as external.
    public func know(_ pid: Int32, as place: Int) { callers.know(pid, as: place) }

    /// Sets the conditions of links. Links that are not named have no fault.
    public func set(_ states: [NetworkLink: LinkCondition]) { post { $0.set(states) } }

    /// Closes all listeners and connections.
    public func stop() {
        guard let thread = thread.withLock({ $0.take() }) else { return }
        post { $0.stop() }
        thread.join()
    }

    private func post(_ work: @escaping @Sendable (ProxyConnections) -> Void) {
        let proxyConnections = proxyConnections
        handle.post { work(proxyConnections.value) }
    }
}

extension FaultProxy: Network {
    public func settle(at place: Int, _ start: () throws(SystemError) -> Int32) throws(SystemError) {
        know(try start(), as: place)
    }
}

/// The listeners and connections of a ``FaultProxy``. Use it only on its loop's thread.
final class ProxyConnections {
    private let loop: EventLoop
    private let callers: FaultProxy.Callers
    private var listeners: [Listener] = []
    private var proxiedConnections: [ObjectIdentifier: ProxyConnection] = [:]
    private var states: [NetworkLink: LinkCondition] = [:]
    /// The last socket table, for ``ClientProcessLookup``.
    private var sockets = ""

    init(_ routes: [FaultProxy.Route], _ callers: FaultProxy.Callers, on loop: EventLoop) throws(SystemError) {
        self.loop = loop
        self.callers = callers
        for route in routes {
            listeners.append(try loop.listen(on: route.entrance) { [unowned self] in admit($0, to: route) })
        }
    }

    func set(_ states: [NetworkLink: LinkCondition]) {
        self.states = states
        for proxied in proxiedConnections.values { proxied.update(states) }
    }

    /// Runs until ``stop()`` is called.
    func run() {
        _ = try? loop.run()
        loop.closeAll()
        // Delivers the close events to the handlers.
        _ = try? loop.turn(waitingAtMost: .zero)
    }

    func stop() { loop.stop() }

    private func admit(_ connection: Connection, to route: FaultProxy.Route) {
        let caller =
            route.caller
            ?? ClientProcessLookup(callers.known).place(of: connection.peer, calling: route.entrance, &sockets)
        let proxied = ProxyConnection(from: caller, connection, to: route.place, on: loop) { [unowned self] in
            proxiedConnections[ObjectIdentifier($0)] = nil
        }
        proxiedConnections[ObjectIdentifier(proxied)] = proxied
        proxied.update(states)
        proxied.connect(to: route.target)
    }
}

/// Finds the process that opened a connection, from the kernel's socket tables (proc(5): `/proc/net/tcp`, `/proc/PID/fd`).
struct ClientProcessLookup {
    private static let tableBytesMax = 64 << 20

    /// The member of each process.
    private let places: [Int32: Int]

    init(_ places: [Int32: Int]) { self.places = places }

    /// Returns the member that opened a connection; ``NetworkLink/external`` if the process is unknown or has ended.
    ///
    /// - Parameter table: the socket table from the last lookup. Reading it takes milliseconds. If every connection needed a new read, clients that
    ///   connect at the same time on a busy machine would time out.
    func place(of caller: SocketAddress, calling entrance: SocketAddress, _ table: inout String) -> Int {
        if let place = place(of: Self.inode(from: caller, to: entrance, in: table)) { return place }
        guard let bytes = try? File.open("/proc/net/tcp", .read).readAll(bytesMax: Self.tableBytesMax) else {
            return NetworkLink.external
        }
        table = String(decoding: bytes, as: UTF8.self)
        return place(of: Self.inode(from: caller, to: entrance, in: table)) ?? NetworkLink.external
    }

    private func place(of inode: String?) -> Int? {
        inode.flatMap { inode in places.first { Self.has($0.key, "socket:[\(inode)]") }?.value }
    }

    /// Returns the inode of the socket that connects `source` to `target`.
    static func inode(from source: SocketAddress, to target: SocketAddress, in table: String) -> String? {
        guard let (local, remote) = spelled(source).flatMap({ local in spelled(target).map { (local, $0) } }) else {
            return nil
        }
        // Compares bytes, because the table can have thousands of lines and parsing characters takes ten times as long.
        for line in table.utf8.split(separator: UInt8(ascii: "\n")).dropFirst() {
            // Line number, local and remote address, state, queues, timer, retransmits, user, timeout, inode.
            let fields = line.split(separator: UInt8(ascii: " "), maxSplits: 10)
            if fields.count > 9, fields[1].elementsEqual(local.utf8), fields[2].elementsEqual(remote.utf8) {
                return String(Substring(fields[9]))
            }
        }
        return nil
    }

    /// Formats an address like the kernel: the address bytes as one number in host order, and the port.
    private static func spelled(_ address: SocketAddress) -> String? {
        guard case .v4(let host) = address.host else { return nil }
        return digits(host.byteSwapped, 8) + ":" + digits(UInt32(address.port), 4)
    }

    private static func digits(_ number: UInt32, _ count: Int) -> String {
        let text = String(number, radix: 16, uppercase: true)
        return String(repeating: "0", count: max(0, count - text.count)) + text
    }

    private static func has(_ pid: Int32, _ socket: String) -> Bool {
        guard let folder = try? Directory.open("/proc/\(pid)/fd"), let items = try? folder.items() else { return false }
        return items.contains { (try? folder.linkTarget($0.name)) == socket }
    }
}
