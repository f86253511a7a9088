internal import Coordination
internal import LinuxSystem
public import Observability
public import Reactor
public import ServerConfiguration

/// What the services need in addition to the replica. A member creates it before it reads its log, so that an invalid
/// setting stops it at once.
public struct ServiceSetup {
    let settings: ServerSettings
    let loop: EventLoop
    let log: Logger
    let tokenIssuer: TokenIssuer
    let responseBytesMax: Int
    /// For the hash tables whose keys a client can choose.
    let seeds = (requests: SystemRandom.seed(), revisionWaits: SystemRandom.seed())
    public let memory: MemoryLedger
    /// Lowers the sizes of pages, and of the parts of long jobs. Only the simulation sets it, so that few keys make many parts.
    public var sliceMax = Int.max

    public init(
        _ settings: ServerSettings, _ loop: EventLoop, _ log: Logger, responseBytesMax: Int, memoryLimit: Int
    ) throws(StartError) {
        (self.settings, self.loop, self.log, self.responseBytesMax) = (settings, loop, log, responseBytesMax)
        memory = MemoryLedger(limit: memoryLimit)
        tokenIssuer = try TokenIssuer(settings.tokens)
    }

    /// How long a request waits for the cluster.
    public var requestTimeout: Duration { .seconds(5) + .milliseconds(2 * settings.electionMilliseconds) }

    /// Call this while the member reads its log.
    public func measureMemory(resident: Int) { memory.measured(resident: resident, state: StateMemory()) }
}
