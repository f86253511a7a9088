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
    /// The maximum number of client IDs. All members must use the same number. Tests lower it.
    var clientsMax = ClientRequestLimits.clientsMax
    /// The bytes of all records.
    public private(set) var bytes = 0
    /// What each user has in the table. It follows from the records.
    private(set) var shares: [UserName: Share] = [:]
    public private(set) var total = Usage()
    /// Named requests that an operator has removed before their expiry.
    var removedNames = RemovedNames()
    /// Has each client once, as does the heap of its user. The client's real deadline may be later than the one here.
    private var idle = DeadlineHeap<UInt64>()
    private var expiring = DeadlineHeap<OperationName>()

    /// What the table knows about a request before it is executed.
    enum Recollection: Equatable, Sendable {
        case unknown
        case executed(ClientRequestRecord)
        case rejected(RegistryError)
    }

    /// Numbers of entries, and their memory with the stored results.
    public struct Usage: Hashable, Sendable {
        public internal(set) var clients = 0
        public internal(set) var clientBytes = 0
        public internal(set) var names = 0
        public internal(set) var nameBytes = 0

        /// The memory of an entry in its shard and in the heaps, beside the bytes of its records.
        static let overheadBytes = 176
    }

    struct Share: Sendable {
        var usage = Usage()
        var idle = DeadlineHeap<UInt64>()
    }

    public init() {}

    public func usage(of user: UserName) -> Usage { shares[user]?.usage ?? Usage() }

    var clientMemoryBytes: Int { total.clientBytes }

    var nameMemoryBytes: Int { total.nameBytes + removedNames.memoryBytes }

    /// Whether a named request is stored that expired more than this many nanoseconds ago.
    public func hasExpiredNames(at time: UInt64, behind: UInt64) -> Bool {
        expiring.firstDeadline.map { $0 < time - min(time, behind) } ?? false
    }

    /// Whether a request with this ID would add a record.
    public func isNew(_ id: ClientRequestID, of user: UserName, at time: UInt64) -> Bool {
        recall(id, of: user, at: time) == .unknown
    }

    /// Whether a request with this ID gets a stored result, and is not executed.
    public func hasResult(_ id: ClientRequestID, of user: UserName, at time: UInt64) -> Bool {
        if case .executed = recall(id, of: user, at: time) { true } else { false }
    }

    /// The digest of the request whose result is stored.
    public func digest(of id: ClientRequestID, of user: UserName, at time: UInt64) -> UInt64? {
        if case .executed(let record) = recall(id, of: user, at: time) { record.digest } else { nil }
    }

    public var clientCount: Int { clients.count }
    public var nameCount: Int { names.count }

    /// Looks up a request for the user who sends it.
    ///
    /// - Parameter matchesExpiry: whether a named ID is rejected if it is stored with another expiry.
    func recall(_ id: ClientRequestID, of user: UserName, at time: UInt64, matchesExpiry: Bool = false) -> Recollection
    {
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
        case .named(let text, let given):
            let expires = given ?? Self.keptUntil(time)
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
            guard let known else {
                guard removedNames.contains(text, of: user, expires: expires, at: time) else { return .unknown }
                return .rejected(
                    RegistryError(
                        .operationForgotten,
                        "an operator removed the request ID: whether the request was applied is unknown"))
            }
            guard !matchesExpiry || known.expires == given ?? known.expires else {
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
    mutating func remember(_ id: ClientRequestID, of user: UserName, _ record: ClientRequestRecord, at time: UInt64) {
        switch id {
        case .issued(let client, let sequence):
            // The number of results per client is limited, so this can remove others and free their bytes.
            let kept = resultsKept
            guard let (owner, freed) = clients.change(client, { ($0.user, $0.remember(sequence, record, kept: kept)) })
            else { return }
            count(clients: 0, bytes: record.bytes - freed, of: owner)
        case .named(let text, let expires):
            let operation = NamedOperation(user: user, expires: expires ?? Self.keptUntil(time), record: record)
            insert(OperationName(text: text), operation)
        }
    }

    /// Issues the next client ID.
    ///
    /// - Parameter evicts: whether a full table evicts a client: the user with the most IDs loses the one that has been
    ///   idle longest.
    mutating func open(for user: UserName, at time: UInt64, evicts: Bool) -> Result<UInt64, RegistryError> {
        // A state that was built with a higher limit has more than one too many.
        for _ in 0..<max(0, clients.count + 1 - clientsMax) where evicts {
            if let largest = largestUser(by: \.clients) { evictClient(of: largest) }
        }
        guard clients.count < clientsMax else {
            return .failure(
                RegistryError(.limit, "as many clients have an id as may have one", current: Int64(clientsMax)))
        }
        issued += 1
        insert(issued, RequestingClient(user: user, idleUntil: Self.idleUntil(time)))
        return .success(issued)
    }

    /// Removes a client of this user. Returns whether it existed.
    mutating func close(_ number: UInt64, of user: UserName) -> Bool {
        guard clients[number]?.user.mayBe(user) == true else { return false }
        removeClient(number)
        return true
    }

    /// Records that a client is active, and removes the results that it has acknowledged. Returns whether it is certain that the request is new.
    ///
    /// - Parameter isExact: whether the time counts to the second, as evictions need it, or in steps of three hours.
    mutating func touch(
        _ number: UInt64, of user: UserName, with sequence: UInt64, acknowledged: UInt64, at time: UInt64, isExact: Bool
    ) -> Bool {
        let (until, step) = (Self.idleUntil(time), isExact ? 1_000_000_000 : ClientRequestLimits.idleNanoseconds / 8)
        var (freed, owner) = (0, user)
        let isNew = clients.change(number) { client in
            guard client.user.mayBe(user) else { return false }
            if until - min(client.idleUntil, until) >= step { client.idleUntil = until }
            (freed, owner) = (client.forget(through: acknowledged), client.user)
            return sequence > client.floor && client[sequence] == nil
        }
        if freed > 0 { count(clients: 0, bytes: -freed, of: owner) }
        return isNew ?? false
    }

    /// Removes some of the expired records.
    mutating func forget(dueBy time: UInt64, atMost count: Int = ClientRequestLimits.forgottenMax) {
        var left = count
        while left > 0, let (name, deadline) = expiring.take(dueBy: time) {
            guard let place = names[name]?.firstIndex(where: { $0.expires == deadline }) else { continue }
            removeName(name, at: place)
            left -= 1
        }
        while left > 0, let (number, deadline) = idle.take(dueBy: time) {
            guard let until = clients[number]?.idleUntil else { continue }
            guard until == deadline else {
                idle.add(number, at: until)
                continue
            }
            removeClient(number)
            left -= 1
        }
        removedNames.forget(dueBy: time)
    }

    // MARK: Erasing

    /// Visits records in an order that is the same on every member, until nothing is `left`. Returns the cursor at which to continue;
    /// nil after the last record.
    ///
    /// - Parameters:
    ///   - cursor: 0 · shard · client · sequence number, or 1 · shard · text of a named ID. Empty at the start.
    ///   - body: returns the new record, or nil to keep it.
    mutating func replaceRecords(
        from cursor: [UInt8], _ left: inout Int, with body: (ClientRequestRecord) -> ClientRequestRecord?
    ) -> [UInt8]? {
        func isDue(_ place: [UInt8]) -> Bool { !place.lexicographicallyPrecedes(cursor.prefix(place.count)) }
        func cost(_ record: ClientRequestRecord) -> Int { 1 + (record.bytes - ClientRequestLimits.recordBytes) / 16 }
        for shard in clients.shards.indices where isDue([0, UInt8(shard)]) {
            for number in clients.shards[shard].keys.sorted() {
                var start = [0, UInt8(shard)]
                start.appendBigEndian(number)
                guard isDue(start), let client = clients[number] else { continue }
                for stored in client.operations {
                    var place = start
                    place.appendBigEndian(stored.sequence)
                    guard isDue(place) else { continue }
                    guard left > 0 else { return place }
                    left -= cost(stored.record)
                    guard let new = body(stored.record) else { continue }
                    clients.change(number) { $0.replace(stored.sequence, by: new) }
                    count(clients: 0, bytes: new.bytes - stored.record.bytes, of: client.user)
                }
            }
        }
        for shard in names.shards.indices where isDue([1, UInt8(shard)]) {
            for name in names.shards[shard].keys.sorted() {
                let place = [1, UInt8(shard)] + name.text
                guard !place.lexicographicallyPrecedes(cursor) else { continue }
                guard left > 0 else { return place }
                for (position, old) in (names[name] ?? []).enumerated().reversed() {
                    left -= cost(old.record)
                    guard let record = body(old.record) else { continue }
                    names.change(name) { $0[position].record = record }
                    count(name, old, sign: -1)
                    count(name, NamedOperation(user: old.user, expires: old.expires, record: record), sign: 1)
                }
            }
        }
        return nil
    }

    // MARK: Making room

    /// Evicts idle clients. Their later requests are not executed, and have an unknown outcome.
    mutating func evictClients(toBytes kept: Int) {
        var left = ClientRequestLimits.evictedMax
        while left > 0, total.clientBytes > kept, let user = largestUser(by: \.clientBytes) {
            // Finding the user takes time in proportion to the number of users.
            for _ in 0..<min(left, usage(of: user).clients / 64 + 1) where total.clientBytes > kept {
                evictClient(of: user)
                left -= 1
            }
        }
    }

    private func largestUser(by amount: (Usage) -> Int) -> UserName? {
        shares.max { (amount($0.value.usage), $0.key) < (amount($1.value.usage), $1.key) }?.key
    }

    private mutating func evictClient(of user: UserName) {
        while let (number, deadline) = shares[user]?.idle.take(dueBy: .max) {
            guard let until = clients[number]?.idleUntil else { continue }
            if until == deadline { return removeClient(number) }
            shares[user]?.idle.add(number, at: until)
        }
    }

    /// - Parameter user: nil for all.
    mutating func removeClients(of user: UserName?) {
        for shard in clients.shards {
            for (number, client) in shard where user == nil || client.user == user { removeClient(number) }
        }
    }

    /// A hash of each ID stays until they have expired, so that none is executed a second time.
    mutating func removeNames(of user: UserName?, at time: UInt64, ofAnyExpiry: Bool) -> RegistryError? {
        guard removedNames.hasRoom(for: (user.map { usage(of: $0) } ?? total).names, ofAnyExpiry: ofAnyExpiry) else {
            return RegistryError(
                .limit, "too many request IDs were removed within a day; retry when they have expired",
                current: Int64(RemovedNames.namesMax(ofAnyExpiry: ofAnyExpiry)))
        }
        var removed = takeNames(of: user)
        removed.removeAll { $0.expires <= time }
        removedNames.add(removed, ofAnyExpiry: ofAnyExpiry)
        return nil
    }

    /// Removes all request IDs of a user who can never send a request again.
    mutating func removeAll(of user: UserName) {
        if usage(of: user).clients > 0 { removeClients(of: user) }
        if usage(of: user).names > 0 { _ = takeNames(of: user) }
    }

    private mutating func takeNames(of user: UserName?) -> [(text: [UInt8], user: UserName, expires: UInt64)] {
        var removed: [(text: [UInt8], user: UserName, expires: UInt64)] = []
        for shard in names.shards {
            for (name, operations) in shard {
                for (place, operation) in operations.enumerated().reversed() where user == nil || operation.user == user
                {
                    removed.append((name.text, operation.user, operation.expires))
                    removeName(name, at: place)
                }
            }
        }
        // Stale elements would make this member differ from one that began with a snapshot.
        expiring = DeadlineHeap()
        for shard in names.shards {
            for (name, operations) in shard {
                for operation in operations { expiring.add(name, at: operation.expires) }
            }
        }
        return removed
    }

    private static func keptUntil(_ time: UInt64) -> UInt64 {
        time + min(ClientRequestLimits.keptNanoseconds, .max - time)
    }

    private static func idleUntil(_ time: UInt64) -> UInt64 {
        let (sum, overflow) = time.addingReportingOverflow(ClientRequestLimits.idleNanoseconds)
        return overflow ? .max : sum
    }

    // MARK: Insertion and removal

    mutating func insert(_ number: UInt64, _ client: RequestingClient) {
        clients.set(number, client)
        count(clients: 1, bytes: client.bytes, of: client.user)
        idle.add(number, at: client.idleUntil)
        shares[client.user]?.idle.add(number, at: client.idleUntil)
    }

    mutating func insert(_ name: OperationName, _ operation: NamedOperation) {
        if names.change(name, { $0.append(operation) }) == nil { names.set(name, [operation]) }
        count(name, operation, sign: 1)
        expiring.add(name, at: operation.expires)
    }

    private mutating func removeClient(_ number: UInt64) {
        guard let client = clients.remove(number) else { return }
        count(clients: -1, bytes: -client.bytes, of: client.user)
        let (clients, own) = (clients, usage(of: client.user).clients)
        idle.prune(liveCount: clients.count) { clients[$0] != nil }
        shares[client.user]?.idle.prune(liveCount: own) { clients[$0] != nil }
    }

    private mutating func removeName(_ name: OperationName, at place: Int) {
        guard let (operation, isLast) = names.change(name, { ($0.remove(at: place), $0.isEmpty) }) else { return }
        if isLast { names.remove(name) }
        count(name, operation, sign: -1)
    }

    private mutating func count(clients: Int, bytes: Int, of user: UserName) {
        self.bytes += bytes
        change(of: user) {
            $0.clients += clients
            $0.clientBytes += bytes + clients * Usage.overheadBytes
        }
    }

    private mutating func count(_ name: OperationName, _ operation: NamedOperation, sign: Int) {
        bytes += sign * operation.record.bytes
        change(of: operation.user) {
            $0.names += sign
            $0.nameBytes += sign * (operation.record.bytes + name.text.count + Usage.overheadBytes)
        }
    }

    private mutating func change(of user: UserName, _ body: (inout Usage) -> Void) {
        body(&total)
        func isUnused(_ usage: inout Usage) -> Bool {
            body(&usage)
            return usage == Usage()
        }
        if isUnused(&shares[user, default: Share()].usage) { shares[user] = nil }
    }
}
