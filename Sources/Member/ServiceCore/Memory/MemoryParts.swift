/// The division of `--memory-limit`. The parts add up to the limit.
public struct MemoryParts: Sendable {
    public let limit: Int
    /// The code, the threads, and empty buffers that are kept for the next use.
    public let program: Int
    /// Two copies of the state, because a member that installs a snapshot has both.
    public let store: Int
    /// Entries in memory, and messages to other members.
    public let log: Int
    /// What clients can always take. They also borrow what the program and the store leave.
    public package(set) var clients: Int

    public init(limit: Int) {
        self.limit = limit
        let programAndStore = limit / 100 * 80
        store = max(programAndStore - (24 << 20), limit / 4)
        program = programAndStore - store
        clients = limit / 16
        log = limit - programAndStore - clients
    }

    public var uncommittedEntries: Int { log / 5 * 2 }
    /// Applied entries for members that lag.
    public var retainedEntries: Int { log / 5 }
    /// For all peers together.
    public var messagesToPeers: Int { log / 5 * 2 }

    /// Above this usage the process is too close to its limit to wait for clients.
    var critical: Int { limit / 100 * 90 }
}
