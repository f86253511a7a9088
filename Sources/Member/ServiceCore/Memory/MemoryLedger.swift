public import Coordination
public import Determinism
internal import MVCC

/// Accounts for the memory of a member's clients. Each connection has a ``MemoryAccount``, from which each of its
/// buffers takes a ``Reservation``.
///
/// The *room* is the clients' own part of the limit, or the unused parts of the program and the store if those are
/// larger. A use gets more only while it has less than two thirds of what the other uses leave. A request that finds no
/// room waits or is rejected. If the room stays overdrawn, the largest accounts are closed.
///
/// The memory of the rest of the process is measured, so memory that no reservation counts reduces the room too.
public final class MemoryLedger {
    /// Responses and requests up to this size never wait for memory.
    public static let smallBytes = 4 << 10
    /// What an idle connection takes.
    static let connectionBytes = 32 << 10
    /// How long the room may be overdrawn. Streams that are not read end sooner, which leaves their connections open.
    package static let patience: Duration = .seconds(5)

    public var parts: MemoryParts { didSet { divide() } }
    public private(set) var taken = MemoryAmounts()
    public private(set) var resident = 0
    public private(set) var state = StateMemory()
    private(set) var room = 0
    private var connections = 0
    /// The most that clients have had since free memory was last returned to the kernel. The process keeps that much for them.
    private var peak = 0
    /// The memory of the process apart from that peak.
    private var rest = 0
    /// The bytes that were reserved since the last measurement.
    private var grown = 0
    /// The lowest memory use apart from the state and the clients, since free memory was last returned to the kernel.
    private var leastOverhead = 0
    private var overdrawnSince: Instant?
    private var accounts: [UInt64: Unmanaged<MemoryAccount>] = [:]
    private var lastNumber: UInt64 = 0

    public init(limit: Int) {
        parts = MemoryParts(limit: limit)
        divide()
    }

    public var limit: Int { parts.limit }
    public var storeBytesMax: Int { parts.store }

    /// Whether a further copy of the state fits, in addition to the two that a member holds while it installs a
    /// snapshot of a full store.
    public var hasRoomForThreeStores: Bool { 2 * state.total <= parts.store / 2 }

    // MARK: Accounts

    func newAccountNumber() -> UInt64 {
        lastNumber += 1
        return lastNumber
    }

    func open(_ account: MemoryAccount) { accounts[account.number] = .passUnretained(account) }

    func remove(accountWith number: UInt64) { accounts[number] = nil }

    private var allAccounts: [MemoryAccount] { accounts.values.map { $0.takeUnretainedValue() } }

    @inline(__always)
    func count(_ change: Int, for use: MemoryUse) {
        taken.add(change, for: use)
        if change > 0 { grown &+= change }
    }

    // MARK: Measuring

    /// Whether reservations have grown so much that the next measurement should be made early.
    public var wantsMeasurement: Bool { grown > 2 << 20 }

    /// The memory of the connections themselves.
    public var deposits: Int { connections &* Self.connectionBytes }

    func measured(resident: Int, state: StateMemory, connections: Int = 0) {
        (self.resident, self.state, self.connections, grown) = (resident, state, connections, 0)
        peak = max(peak, taken.total + deposits)
        leastOverhead = min(leastOverhead, overhead)
        divide()
    }

    private func divide() {
        rest = max(resident - peak, parts.program + state.total)
        // Deletions are never rejected, so the memory that they would need is not lent to clients.
        room = max(parts.clients, parts.program + parts.store - rest - deposits - state.store.deletion)
    }

    private var overhead: Int { resident - state.total - taken.total - deposits }

    /// Whether the allocator probably holds so much free memory that returning it is worth the time.
    public var wantsTrim: Bool { isHigh && overhead > leastOverhead + limit / 32 }

    /// Whether memory use is high enough for an occasional trim anyway, because uncounted memory may have been freed.
    public var isHigh: Bool { resident + state.store.deletion > limit / 100 * 60 }

    public func trimmed(to resident: Int) {
        (self.resident, peak) = (resident, taken.total + deposits)
        leastOverhead = overhead
        divide()
    }

    private var used: Int { rest &+ deposits &+ taken.total }

    /// Whether memory is so short that new connections are rejected, and calls that keep an old state of the store are
    /// ended.
    public var isCritical: Bool { used >= parts.critical }

    // MARK: Room

    /// The largest reservation that fits, in place of one of `own` bytes.
    @inline(__always)
    func room(for use: MemoryUse, without own: Int = 0) -> Int {
        let free = room &- taken.total &+ own
        return max((taken[use] &- own) / 2 < free ? free : 0, least(for: use) &- taken[use] &+ own)
    }

    /// The minimum room of a use. Requests cannot wait and soon end by themselves, so they do not fail because other
    /// uses have overdrawn the room.
    @inline(__always)
    private func least(for use: MemoryUse) -> Int { use == .requests ? parts.clients : 0 }

    /// How many more bytes a use may take in small pieces.
    @inline(__always)
    public func growth(of use: MemoryUse) -> Int {
        max(0, max((room &- taken.total &+ taken[use]) / 3 &* 2, least(for: use)) &- taken[use])
    }

    package var roomForResponses: Int { room(for: .responses) }

    /// Whether lists, streams and watchers that are behind must wait.
    public var isShort: Bool { roomForResponses <= Self.smallBytes }

    /// The room for a response if clients had nothing else.
    var responseBytesMax: Int { max(parts.store - state.total - state.store.deletion, parts.clients) }

    // MARK: Closing

    /// Open calls that fill their whole share count as an overdraft too. They last until their clients end them, and
    /// would keep other clients' calls out forever.
    private var isOverdrawn: Bool { taken.total >= room || growth(of: .calls) < Self.smallBytes }

    /// The size of an account when the largest ones are chosen for closing. While there is room left, only the use that
    /// takes the most counts.
    private func size(_ amounts: MemoryAmounts) -> Int {
        guard taken.total < room, !isCritical else { return amounts.total }
        return MemoryUse.allCases.max { taken[$0] < taken[$1] }.map { amounts[$0] } ?? 0
    }

    /// The accounts that have to be closed now, the largest first. Call this after each measurement.
    public func takeAccountsToClose(at now: Instant) -> [MemoryAccount] {
        overdrawnSince = isOverdrawn ? overdrawnSince ?? now : nil
        let hasLasted = overdrawnSince.map { $0 + Self.patience <= now } ?? false
        // Free an eighth of the room, so that the calls that have waited find some.
        var overdraft = hasLasted ? size(taken) - min(size(taken), room) / 8 * 7 : 0
        // When memory is critical, the connections themselves count too, and only the clients' own part of the limit is
        // safe from closing.
        var excess = isCritical ? min(used - parts.program - parts.store, taken.total + deposits - parts.clients) : 0
        guard overdraft > 0 || excess > 0 else { return [] }
        func rank(_ account: MemoryAccount) -> (Int, Int, UInt64) {
            (account.isClosed ? 1 : 0, size(account.taken), account.number)
        }
        var chosen: [MemoryAccount] = []
        for account in allAccounts.sorted(by: { rank($0) > rank($1) }) where account.isClosed || account.close != nil {
            guard excess > 0 || overdraft > 0 && (account.isClosed || size(account.taken) > 0) else { break }
            overdraft -= size(account.taken)
            excess -= account.taken.total + account.deposit
            if !account.isClosed { chosen.append(account) }
            account.isClosed = true
        }
        return chosen
    }

    // MARK: For the simulation

    /// Whether the room is overdrawn, and an account could be closed for that.
    package var hasOverdraft: Bool {
        isOverdrawn && allAccounts.contains { !$0.isClosed && $0.close != nil && size($0.taken) > 0 }
    }

    /// Describes an inconsistency in the accounts; nil if they add up.
    package var imbalance: String? {
        if parts.program + parts.store + parts.log + parts.clients > limit { return "the parts exceed the limit" }
        var sum = MemoryAmounts()
        for account in accounts.values.lazy.map({ $0.takeUnretainedValue().taken }) {
            for use in MemoryUse.allCases where account[use] != 0 {
                if account[use] < 0 { return "an account has \(account[use]) bytes of \(use)" }
                sum.add(account[use], for: use)
            }
        }
        return sum == taken ? nil : "the accounts have \(sum.total) bytes, and the ledger has \(taken.total)"
    }
}
