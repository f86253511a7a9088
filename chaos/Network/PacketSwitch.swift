public import LinuxSystem
internal import Synchronization

/// Gives each member its own network namespace and forwards IP packets between them on a separate thread. A link with a fault drops or delays
/// packets.
///
///     m1 ─ eth0 ═╗                          each ─ in a network namespace,
///     m2 ─ eth0 ═╬═ switch ═ eth0 ─ this    each ═ a tunnel
///     m3 ─ eth0 ═╝              process
///
/// The kernel removes everything when this process and the processes in the namespaces have ended, for any reason. Several switches on one machine
/// are independent.
public final class PacketSwitch: Network {
    /// A member's network namespace, and the tunnel to its only interface.
    final class Port: Sendable {
        let network: NetworkNamespace
        let tunnel: Tunnel

        /// Creates the namespace and moves the calling thread into it.
        init(_ place: Int) throws(SystemError) {
            network = try .enterNew()
            tunnel = try Tunnel(
                name: "eth0", addresses: [NamespaceAddress.fronts(place), NamespaceAddress.sides(place)],
                mask: NamespaceAddress.mask, packetBytesMax: PacketForwarder.packetBytesMax)
        }
    }

    /// Commands for the switch's thread.
    struct Orders {
        var states: [NetworkLink: LinkCondition] = [:]
        var isStopped = false
    }

    final class OrderBook: Sendable { let orders = Mutex(Orders()) }

    private let ports: [Port]
    private let book = OrderBook()
    private let thread: Mutex<SystemThread?>

    /// Creates the namespaces and moves this process from the machine's network into that of ``NetworkLink/external``. Call this before other threads
    /// exist, because they would stay in the old network. Requires root.
    ///
    /// - Parameter count: the number of members.
    public init(placeCount count: Int) throws(SystemError) {
        var ports: [Port] = []
        // The external namespace is created last, so that this process stays in it.
        for place in (NetworkLink.external...count).reversed() { ports.insert(try Port(place), at: 0) }
        let crossing = try PacketForwarder(ports)
        self.ports = ports
        thread = Mutex(try SystemThread(name: "switch") { [book] in crossing.run(book) })
    }

    deinit { stop() }

    /// Call this on the thread that created the switch.
    public func settle(at place: Int, _ start: () throws(SystemError) -> Int32) throws(SystemError) {
        try ports[place].network.enter()
        let result = Result { () throws(SystemError) in _ = try start() }
        try ports[NetworkLink.external].network.enter()
        try result.get()
    }

    public func set(_ states: [NetworkLink: LinkCondition]) { book.orders.withLock { $0.states = states } }

    public func stop() {
        guard let thread = thread.withLock({ $0.take() }) else { return }
        book.orders.withLock { $0.isStopped = true }
        thread.join()
    }
}
