internal import Coordination
internal import Holdfast
internal import MVCC
internal import Simulation
internal import Workloads

/// The parameters of a call that takes locks or campaigns in an election.
struct HoldRequest: Sendable, CustomStringConvertible {
    enum Call { case lock, lockWithTimeout, tryLock, locks, keyLock, leadership, campaign }

    typealias WriteOnRelease = @Sendable (Key, Value) -> Void

    static let prefix = "holds/"
    static let elections = ["holds/vote", "holds/vote/sub"]
    static let keyLock = "holds/mutex"
    /// The second name has characters that tokens must escape.
    static let locks = ["holds/a", "holds/b =,%"]
    static let semaphore = "holds/pool"
    /// Nested calls take them in this order, so they cannot deadlock.
    static let resources = elections + [keyLock] + locks + [semaphore]

    let call: Call
    /// The names with their prefix, in the order in which they are passed.
    let names: [String]
    private(set) var mode = LockMode.exclusive
    private(set) var limit: Duration?
    /// The label of a lock, or the value of a candidate.
    let label: String
    /// Nil for a call in the program's session.
    private(set) var ownSession: (timeToLive: Duration, lockDelay: Duration)?
    private(set) var maxHold: Duration?

    /// Draws a request. A nested call takes a later resource than the enclosing call, or the same one again.
    init(inside outer: [Held], _ worker: Worker) {
        let last = outer.last.flatMap { Self.resources.firstIndex(of: $0.name) }
        let later = Self.resources.dropFirst(last.map { $0 + 1 } ?? 0)
        let isAgain = last != nil && (later.isEmpty || worker.happens(oneIn: 3))
        let name = isAgain ? Self.resources[last ?? 0] : worker.pick(later + later.filter(Self.locks.contains))
        label = worker.happens(oneIn: 8) ? "" : "\(worker.name)-\(worker.draw(below: 1_000_000))"
        if Self.elections.contains(name) {
            call = worker.happens(oneIn: 4) ? .campaign : .leadership
        } else {
            call = name == Self.keyLock ? .keyLock : worker.pick([.lock, .lock, .lockWithTimeout, .tryLock, .locks])
        }
        let takesBoth = call == .locks && name == Self.locks[0] && !isAgain
        names = takesBoth ? worker.pick([Self.locks, Self.locks.reversed(), Self.locks + [name]]) : [name]
        if isFenced, !worker.happens(oneIn: name == Self.semaphore ? 5 : 2) {
            mode = name == Self.semaphore ? .semaphore(permits: 2) : .shared
        }
        // Two holders of a semaphore could wait for each other's permit.
        let needsLimit = call == .lockWithTimeout || isAgain && name == Self.semaphore
        if !isElection, call != .tryLock, needsLimit || worker.happens(oneIn: 2) {
            limit = worker.pick([.zero, .milliseconds(20), .milliseconds(300), .milliseconds(1_500)])
        }
        if call == .campaign || call != .tryLock && call != .keyLock && worker.happens(oneIn: 4) {
            ownSession = (worker.pick([.seconds(3), .milliseconds(2_500)]), worker.pick([.zero, .milliseconds(700)]))
            if worker.happens(oneIn: 3) { maxHold = worker.pick([.milliseconds(50), .milliseconds(600)]) }
        }
    }

    var isElection: Bool { call == .leadership || call == .campaign }

    /// Whether its entries are those of the lock service, and not keys.
    var isFenced: Bool { !isElection && call != .keyLock }

    var entryMode: FencedLockEntry.Mode {
        switch mode {
        case .exclusive: .exclusive
        case .shared: .shared
        case .semaphore(let permits): .permit(of: UInt32(permits))
        }
    }

    var description: String {
        "\(call) of \(names) as \"\(label)\", \(mode), limit \(limit, default: "none"), own session \(ownSession, default: "none"), at most \(maxHold, default: "any time")"
    }

    /// The lock that the winner of this election holds if it has a delay.
    static func lock(ofElection name: String) -> String { "holdfast/elections/\(name)" }

    /// All entries of a resource now.
    static func entries(of name: String, in history: CommittedHistory) -> [MVCC.KeyValue] {
        guard elections.contains(name) || name == keyLock else {
            return history.entries(ofLock: name, at: history.keys.last)
        }
        return history.candidates(in: name, at: history.keys.last)
    }

    /// Makes the call. Returns nil if `tryLock` does.
    ///
    /// - Parameter body: receives each name as the library reports it, with its token.
    func perform(
        by program: HoldProgram,
        _ body:
            @escaping @Sendable (_ grants: [(name: String, token: FencingToken)], Leadership?, WriteOnRelease)
            async throws -> Int
    ) async throws -> Int? {
        let (client, session, names) = (program.client, program.session, names.map(program.observed.relative))
        let (name, election, value) = (names[0], Key(names[0]), Value(label))
        let one: @Sendable (HeldLock) async throws -> Int = { lock in
            try await body([(lock.name, lock.token)], nil) { key, value in lock.writeOnRelease { $0.put(key, value) } }
        }
        let several: @Sendable ([String: HeldLock]) async throws -> Int = { locks in
            try await body(locks.sorted { $0.key < $1.key }.map { ($0.key, $0.value.token) }, nil) { key, value in
                locks[name]?.writeOnRelease { $0.put(key, value) }
            }
        }
        let lead: @Sendable (Leadership) async throws -> Int = { leadership in
            try await body([(leadership.election.description, leadership.token)], leadership) { key, value in
                leadership.writeOnRelease { $0.put(key, value) }
            }
        }
        let usesText = program.worker.happens(oneIn: 2)
        guard let (time, delay) = ownSession else {
            switch call {
            case .lock: return try await session.withLock(name, mode, waitAtMost: limit, label: label, one)
            case .lockWithTimeout:
                return try await session.withLock(name, mode, timeout: limit ?? .zero, label: label, one)
            case .tryLock: return try await session.tryLock(name, mode, label: label, one)
            case .locks: return try await session.withLocks(names, mode, timeout: limit, label: label, several)
            case .keyLock:
                return try await session.withKeyLock(name, waitAtMost: limit) { lock, _ in try await one(lock) }
            case .leadership, .campaign:
                if usesText { return try await session.withLeadership(of: name, announcing: label, lead) }
                return try await session.withLeadership(of: election, announcing: value, lead)
            }
        }
        switch call {
        case .lock, .tryLock, .keyLock:
            return try await client.withLock(
                name, mode, waitAtMost: limit, label: label, timeToLive: time, lockDelay: delay, maxHold: maxHold, one)
        case .lockWithTimeout:
            return try await client.withLock(
                name, mode, timeout: limit ?? .zero, label: label, timeToLive: time, lockDelay: delay, maxHold: maxHold,
                one)
        case .locks:
            return try await client.withLocks(
                names, mode, timeout: limit, label: label, timeToLive: time, lockDelay: delay, maxHold: maxHold, several
            )
        case .leadership where usesText:
            return try await client.withLeadership(
                of: name, announcing: label, timeToLive: time, lockDelay: delay, maxHold: maxHold, lead)
        case .leadership:
            return try await client.withLeadership(
                of: election, announcing: value, timeToLive: time, lockDelay: delay, maxHold: maxHold, lead)
        case .campaign where usesText:
            return try await client.campaign(
                in: name, announcing: label, timeToLive: time, lockDelay: delay, maxHold: maxHold, lead)
        case .campaign:
            return try await client.campaign(
                in: election, announcing: value, timeToLive: time, lockDelay: delay, maxHold: maxHold, lead)
        }
    }
}

/// A lock or a won election whose body is running.
struct Held: Sendable {
    /// The name with its prefix.
    let name: String
    let token: FencingToken
    let request: HoldRequest
    /// The entry's key at the revision of its token; nil if the model has none.
    let entry: MVCC.KeyValue?

    func exists(in history: CommittedHistory) -> Bool {
        entry.flatMap { history.current($0.key) }?.created.number == token.number
    }
}
