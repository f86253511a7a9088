public import Coordination
internal import MVCC

/// One budget for the memory of a member: `--memory-limit`.
///
/// Two figures decide. The *resident* memory is measured, so it has everything, at its real size. The memory of the *state* follows from counts,
/// so it falls as soon as keys are gone, and is nearly the same on all members.
///
///     resident:  80 % responses wait, history is compacted, stalled streams end ── 85 % no new connections ── 95 % no writes; NOSPACE if it lasts
///     state:     80 % of its share: history is compacted ── 100 %: NOSPACE
public struct MemoryBudget: Sendable {
    public let limit: Int
    public private(set) var resident = 0
    public private(set) var state = StateMemory()
    /// Bytes of responses and events that clients have not read.
    public private(set) var responseBytes = 0
    /// Set aside for responses that are being produced.
    var reserved = 0
    /// What the writes that wait for the log will add to ``storeBytes``.
    private(set) var writesInFlight = 0
    /// Whether a snapshot keeps keys and revisions that the state may have lost.
    var keepsOldState = false
    /// Whether connections were just closed for their memory, which the measurement may not show yet.
    public var hasEvicted = false
    /// What the process and ``storeBytes`` have grown by since the last measurement, as far as that is known.
    private var grown = 0
    private var written = 0
    /// The least that the process has had beside its state since free memory was last returned to the kernel.
    private var leastOverhead = 0

    /// The program, its threads and the buffers of the log.
    private static let baseBytes = 24 << 20
    /// Responses up to this size never wait for memory.
    public static let smallResponseBytes = 4 << 10

    public init(limit: Int) { self.limit = limit }

    // MARK: Counting

    mutating func measured(resident: Int, state: StateMemory) {
        (self.resident, self.state, grown, written) = (resident, state, 0, 0)
        leastOverhead = min(leastOverhead, overhead)
    }

    /// Counts memory that was just taken, until the next measurement shows it.
    public mutating func add(_ bytes: Int) { grown &+= bytes }

    /// Changes the unread bytes of a connection.
    public mutating func replaceResponses(_ before: Int, with after: Int) {
        responseBytes &+= after &- before
        if after > before { grown &+= after &- before }
    }

    mutating func beginWrite(growth: Int) { writesInFlight &+= growth }

    mutating func endWrite(growth: Int) {
        writesInFlight &-= growth
        written &+= growth
    }

    /// Whether so much has changed that the next measurement must not wait for its time.
    public var wantsMeasurement: Bool { grown &+ written > 2 << 20 }

    private var overhead: Int { resident - state.total - responseBytes }

    /// Whether the allocator probably holds so much free memory that returning it is worth the time.
    public var wantsTrim: Bool { isHigh && overhead > leastOverhead + limit / 32 }

    /// Whether it is worth the time now and then anyway: memory that no count has may have been freed.
    public var isHigh: Bool { used > percent(60) }

    public mutating func trimmed(to resident: Int) {
        self.resident = resident
        leastOverhead = overhead
    }

    // MARK: Clients

    private func percent(_ part: Int) -> Int { limit / 100 * part }

    /// Deletions are never rejected, so what they would need counts as used.
    private var used: Int { resident &+ grown &+ reserved &+ state.store.deletion }

    /// How much more clients may take of a kind of which they hold `held`. Each kind gets a sixteenth of the limit, even beside a full store.
    public func room(beside held: Int) -> Int { max(percent(80) - used, min(limit / 16 - held, limit - used), 0) }

    /// Ending stalled streams takes seconds, in which the store and the log may grow. So responses leave room for those.
    private var hasManyResponses: Bool { responseBytes &+ reserved > limit / 4 }

    public var roomForResponses: Int {
        min(room(beside: responseBytes + reserved), hasManyResponses ? limit / 64 : .max)
    }

    /// What the changes of one revision may take while they are encoded for watchers.
    var roomForRevision: Int { max(percent(80) - used, limit / 16) }

    /// Whether a response of a client that may not read it leaves room for those of others.
    func hasSpare(_ bytes: Int) -> Bool {
        responseBytes &+ reserved <= 1 << 20 || responseBytes &+ reserved &+ bytes <= limit / 8
    }

    /// Whether lists, streams and watchers that are behind must wait.
    public var isShort: Bool { hasManyResponses || roomForResponses <= Self.smallResponseBytes }

    /// Whether a call may keep so much, which is no response yet, while it waits.
    func mayHold(_ bytes: Int) -> Bool {
        bytes > 1 << 20 ? used &+ bytes <= percent(80) : used &+ bytes <= limit && resident &+ grown < percent(88)
    }

    /// The room for responses if no other one waited.
    var responseBytesMax: Int { max(percent(80) - Self.baseBytes - state.total - state.store.deletion, limit / 16) }

    /// Whether new connections are refused, and calls end that keep an old state of the store.
    public var isCritical: Bool { resident + grown >= percent(85) }

    /// What connections may keep for their calls and watchers, and whether their unread responses count too; nil if there is no such limit.
    ///
    /// Each connection may take a little even when memory is short, and many would fill the process. In a full one the counts have missed memory.
    public func connectionsKeep(atResident bytes: Int) -> (bytes: Int, withResponses: Bool)? {
        bytes >= percent(95) ? (limit / 16, true) : bytes >= percent(88) ? (limit / 4, false) : nil
    }

    // MARK: The store

    /// The state, and as much again: a member that installs a snapshot has two states. If a deletion of all keys needs more, that counts instead.
    public var storeBytes: Int { Self.storeBytes(state.total, deletion: state.store.deletion) + written }

    public var storeBytesMax: Int { max(percent(80) - Self.baseBytes, limit / 4) }

    /// Whether a copy of the state fits beside the two of a member that installs a snapshot of a full store.
    public var hasRoomForThreeStores: Bool { 2 * state.total <= storeBytesMax / 2 }

    static func storeBytes(_ bytes: Int, deletion: Int) -> Int { bytes + max(bytes, deletion) }

    /// What a write of these bytes and keys adds to ``storeBytes``, about.
    static func growth(bytes: Int, keys: Int) -> Int { 2 * bytes + 512 * keys }

    var level: StoreQuota.Level { used >= percent(95) ? .reached : StoreQuota.Level(storeBytes, of: storeBytesMax) }

    enum Admission { case admitted, later, noSpace }

    /// - Parameter compacts: whether the history gives way to new data.
    func admission(ofGrowth growth: Int, compacts: Bool) -> Admission {
        let isProcessFull = used >= percent(95)
        if !isProcessFull, storeBytes + writesInFlight + growth <= storeBytesMax { return .admitted }
        let history = compacts && isWorthCompacting(state.store.history) ? state.store.history : 0
        if isProcessFull, staysFull(without: history) { return .noSpace }
        let lasting = Self.storeBytes(state.total - history, deletion: state.store.deletion)
        return lasting + growth <= storeBytesMax ? .later : .noSpace
    }

    /// Whether the process is full even after what ends by itself. The alarm stops all users, so only measured memory counts here.
    private func staysFull(without history: Int) -> Bool {
        // Stalled streams and the largest connections end before writes fail.
        guard responseBytes <= limit / 8, !hasEvicted else { return false }
        // Only the alarm stops the writes that come through other members, so near the limit it cannot wait.
        if resident >= percent(98) { return true }
        return !keepsOldState && resident + state.store.deletion - history - writesInFlight >= percent(95)
    }

    /// Whether the workers of queues may still add this to a full store.
    func hasReserve(for growth: Int) -> Bool {
        used < percent(95) && storeBytes + writesInFlight + growth <= storeBytesMax + storeBytesMax / 16
    }

    private func isWorthCompacting(_ history: Int) -> Bool { history > storeBytesMax / 64 }

    /// Whether a history of this size is worth a compaction now.
    func wantsCompaction(of bytes: Int, writeWaits: Bool, responsesWait: Bool) -> Bool {
        if level >= .tight || writeWaits { return isWorthCompacting(bytes) }
        return (responsesWait || isCritical) && bytes > limit / 16
    }
}
