internal import Determinism
internal import Simulation
internal import StorageTestKit

/// A simulated machine: an address, clocks and a disk.
final class Machine {
    let name: String
    let node: NetworkNode
    var clock: MemberClock
    var latency: DiskLatency
    let root = Folder()
    /// The source of its random bytes.
    var random: SplitMix64
    /// Without power it does not even reject packets.
    private(set) var hasPower = true
    /// Additional time for each turn of its threads.
    var stepNanoseconds: UInt64 = 0
    /// The memory that the process has beside what it counts itself.
    var residentBytes = 0
    /// The latest process.
    var process: SimulatedProcess?
    var listeners: [UInt16: SimulatedSocket] = [:]
    /// Called before each call that changes the disk.
    var beforeDiskChange: ((_ isFlush: Bool) -> Void)?
    /// How many connections it has made through a load balancer.
    var balancedConnections = 0
    private var lastPort = ports.lowerBound

    /// The ephemeral ports, for sockets that bind none.
    private static let ports: ClosedRange<UInt16> = 32_768...60_999
    static let memoryBytes = 1 << 30
    /// 10.0.0.1
    static let firstAddress: UInt32 = 0x0A00_0001

    init(_ name: String, node: Int, _ options: RunOptions) {
        (self.name, self.node) = (name, NetworkNode(node))
        clock = options.makeClock(member: node)
        latency = options.baseline.disk
        random = SplitMix64(seed: SplitMix64.seed(of: .members, options.seed) &+ UInt64(node) << 32)
    }

    var address: UInt32 { Self.firstAddress + UInt32(node.position) }

    var host: String { "10.0.0.\(node.position + 1)" }

    func newPort() -> UInt16 {
        lastPort = lastPort == Self.ports.upperBound ? Self.ports.lowerBound : lastPort + 1
        return lastPort
    }

    /// Returns whether the crash tore a write.
    func losePower(_ crash: DiskCrash, using random: inout SplitMix64) -> Bool {
        process?.kill(isSilent: true)
        hasPower = false
        return root.crash(crash, using: &random)
    }

    func start(in kernel: Kernel) -> SimulatedProcess {
        let started = SimulatedProcess(on: self, of: kernel)
        (hasPower, process) = (true, started)
        return started
    }

    func dissolve() { (process, listeners, beforeDiskChange, root.children) = (nil, [:], nil, [:]) }
}
