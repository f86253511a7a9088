internal import Bytes
internal import MVCC

/// The results of requests that were executed under a ``ClientRequestID``. So a request takes effect only once, however often it is sent,
/// and always has the same result.
public struct ClientRequestTable: Sendable {
    private(set) var clients = ShardedMap<UInt64, RequestingClient>()
    private(set) var names = ShardedMap<OperationName, [NamedOperation]>()
    /// The last client ID that was issued.
    public internal(set) var issued: UInt64 = 0
    /// How many results are stored for each client. All members must use the same number.
    var resultsKept = ClientRequestLimits.sequencesMax
    /// The bytes of all records.
    public private(set) var bytes = 0
    private var idle = DeadlineHeap<UInt64>()
    private var expiring = DeadlineHeap<OperationName>()

    /// What the table knows about a request before it is executed.
    enum Recollection: Hashable, Sendable {
        case unknown
        case executed(ClientRequestRecord)
        case rejected(RegistryError)
    }

    public init() {}

    public var clientCount: Int { clients.count }
    public var nameCount: Int { names.count }

    /// Looks up a request for the user who sends it.
    func recall(_ id: ClientRequestID, of user: UserName, at time: UInt64) -> Recollection {
        switch id {
        case .issued(let number, let sequence):
            guard let client = clients[number], client.user.mayBe(user), sequence > client.floor else {
                return .rejected(
                    RegistryError(
                        .operationForgotten,
                        "of operation \(sequence) of client \(number) nothing is known any more, nor whether it was executed"
                    ))
            }
            return client[sequence].map(Recollection.executed) ?? .unknown
        case .named(let text, let expires):
            guard expires > time else {
                return .rejected(
                    RegistryError(
                        .operationForgotten, "the operation's id has expired, and nobody knows whether it was executed",
                        current: Int64(clamping: time / 1_000_000)))
            }
            guard expires - time <= ClientRequestLimits.lifetimeNanoseconds else {
                return .rejected(
                    RegistryError(
                        .limit, "an operation's id may last for a day of cluster time at most",
                        current: Int64(clamping: time / 1_000_000)))
            }
            let known = names[OperationName(text: text)]?.first { $0.user.mayBe(user) && $0.expires > time }
            guard let known else { return .unknown }
            guard known.expires == expires else {
                return .rejected(RegistryError(.operationMismatch, "the operation's id was used with another expiry"))
            }
            return .executed(known.record)
        }
    }

    /// The error if a new request cannot be stored. It must then not be executed.
    func storedTokenError(_ id: ClientRequestID) -> RegistryError? {
        if bytes >= ClientRequestLimits.bytesMax {
            return RegistryError(
                .limit, "the answers to earlier operations take as much room as they may",
                current: Int64(ClientRequestLimits.bytesMax))
        }
        if case .named = id, names.count >= ClientRequestLimits.namesMax {
            return RegistryError(
                .limit, "as many named operations are remembered as may be",
                current: Int64(ClientRequestLimits.namesMax))
        }
        return nil
    }

    /// Stores the result of a new request.
    mutating func remember(_ id: ClientRequestID, of user: UserName, _ record: ClientRequestRecord) {
        switch id {
        case .issued(let client, let sequence):
            // The number of results per client is limited, so this can remove others and free their bytes.
            guard let freed = clients.change(client, { $0.remember(sequence, record, kept: resultsKept) }) else {
                return
            }
            bytes += record.bytes - freed
        case .named(let text, let expires):
            insert(OperationName(text: text), NamedOperation(user: user, expires: expires, record: record))
        }
    }

    /// Issues the next client ID.
    mutating func open(for user: UserName, at time: UInt64) -> Result<UInt64, RegistryError> {
        guard clients.count < ClientRequestLimits.clientsMax else {
            return .failure(
                RegistryError(
                    .limit, "as many clients have an id as may have one", current: Int64(ClientRequestLimits.clientsMax)
                ))
        }
        issued += 1
        insert(issued, RequestingClient(user: user, idleUntil: Self.idleUntil(time)))
        return .success(issued)
    }

    /// Removes a client of this user. Returns whether it existed.
    mutating func close(_ number: UInt64, of user: UserName) -> Bool {
        guard let client = clients[number], client.user.mayBe(user) else { return false }
        clients.remove(number)
        bytes -= client.bytes
        return true
    }

    /// Records that a client is active, and removes the results that it has acknowledged.
    mutating func touch(_ number: UInt64, of user: UserName, acknowledged: UInt64, at time: UInt64) {
        let until = Self.idleUntil(time)
        // Not for every request, because each new deadline is another element in the heap.
        var isLater = false
        let freed = clients.change(number) { client in
            guard client.user.mayBe(user) else { return 0 }
            if until - min(client.idleUntil, until) >= ClientRequestLimits.idleNanoseconds / 8 {
                client.idleUntil = until
                isLater = true
            }
            return client.forget(through: acknowledged)
        }
        bytes -= freed ?? 0
        if isLater { idle.add(number, at: until) }
    }

    /// Removes some of the expired records.
    mutating func forget(dueBy time: UInt64) {
        var left = ClientRequestLimits.forgottenMax
        while left > 0, let (name, deadline) = expiring.take(dueBy: time) {
            guard let known = names[name], let place = known.firstIndex(where: { $0.expires == deadline }) else {
                continue
            }
            bytes -= known[place].record.bytes
            if known.count == 1 { names.remove(name) } else { _ = names.change(name) { $0.remove(at: place) } }
            left -= 1
        }
        while left > 0, let (number, deadline) = idle.take(dueBy: time) {
            guard let client = clients[number], client.idleUntil == deadline else { continue }
            clients.remove(number)
            bytes -= client.bytes
            left -= 1
        }
    }

    private static func idleUntil(_ time: UInt64) -> UInt64 {
        let (sum, overflow) = time.addingReportingOverflow(ClientRequestLimits.idleNanoseconds)
        return overflow ? .max : sum
    }

    // MARK: Insertion

    mutating func insert(_ number: UInt64, _ client: RequestingClient) {
        clients.set(number, client)
        bytes += client.bytes
        idle.add(number, at: client.idleUntil)
    }

    mutating func insert(_ name: OperationName, _ operation: NamedOperation) {
        if names.change(name, { $0.append(operation) }) == nil { names.set(name, [operation]) }
        bytes += operation.record.bytes
        expiring.add(name, at: operation.expires)
    }
}

/// Items with deadlines, the earliest first. Items with the same deadline are in their own order,
/// so that every member removes them in the same order.
struct DeadlineHeap<Item: Comparable & Sendable>: Sendable {
    private struct Entry: Comparable, Sendable {
        var deadline: UInt64
        var item: Item

        static func < (a: Self, b: Self) -> Bool { (a.deadline, a.item) < (b.deadline, b.item) }
    }

    private var entries: [Entry] = []

    mutating func add(_ item: Item, at deadline: UInt64) {
        entries.append(Entry(deadline: deadline, item: item))
        var child = entries.count - 1
        while child > 0, entries[child] < entries[(child - 1) / 2] {
            entries.swapAt(child, (child - 1) / 2)
            child = (child - 1) / 2
        }
    }

    /// Removes and returns the first item, if it is due by `time`.
    mutating func take(dueBy time: UInt64) -> (item: Item, deadline: UInt64)? {
        guard let first = entries.first, first.deadline <= time else { return nil }
        let last = entries.removeLast()
        if !entries.isEmpty {
            entries[0] = last
            sink()
        }
        return (first.item, first.deadline)
    }

    private mutating func sink() {
        var parent = 0
        while true {
            var least = parent
            for child in [2 * parent + 1, 2 * parent + 2]
            where child < entries.count && entries[child] < entries[least] {
                least = child
            }
            guard least != parent else { return }
            entries.swapAt(parent, least)
            parent = least
        }
    }
}
