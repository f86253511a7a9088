/// A client with an issued ID, and its latest requests.
struct RequestingClient: Sendable {
    struct Numbered: Equatable, Sendable {
        var sequence: UInt64
        var record: ClientRequestRecord
    }

    /// The user to whom the ID belongs; empty if authentication was off. For other users the client does not exist.
    let user: UserName
    /// Cluster time at which the client is removed unless it sends something.
    var idleUntil: UInt64
    /// Results up to this sequence number are no longer stored.
    private(set) var floor: UInt64 = 0
    /// In ascending order. The first `forgotten` ones are removed when they are half of all.
    private var stored: [Numbered] = []
    private var forgotten = 0

    /// The number of results for which an idle client keeps memory allocated.
    private static let capacityKept = 4

    var operations: ArraySlice<Numbered> { stored[forgotten...] }

    init(user: UserName, idleUntil: UInt64) {
        self.user = user
        self.idleUntil = idleUntil
    }

    /// A client from a snapshot; nil if its parts are inconsistent.
    init?(user: UserName, idleUntil: UInt64, floor: UInt64, operations: [Numbered]) {
        guard operations.count <= ClientRequestLimits.sequencesMax,
            operations.first.map({ $0.sequence > floor }) ?? true,
            zip(operations, operations.dropFirst()).allSatisfy({ $0.sequence < $1.sequence })
        else { return nil }
        self.user = user
        self.idleUntil = idleUntil
        self.floor = floor
        stored = operations
    }

    subscript(sequence: UInt64) -> ClientRequestRecord? {
        let place = place(of: sequence)
        return place < stored.count && stored[place].sequence == sequence ? stored[place].record : nil
    }

    /// Stores the result of a new request, and keeps at most `kept` results in total. Returns the bytes of the results that it removed.
    mutating func remember(_ sequence: UInt64, _ record: ClientRequestRecord, kept: Int) -> Int {
        let (new, place) = (Numbered(sequence: sequence, record: record), place(of: sequence))
        if place == stored.count { stored.append(new) } else { stored.insert(new, at: place) }
        return stored.count - forgotten > kept ? forget(through: stored[forgotten].sequence) : 0
    }

    /// The request must have a record.
    mutating func replace(_ sequence: UInt64, by record: ClientRequestRecord) {
        stored[place(of: sequence)].record = record
    }

    /// Removes the results up to this sequence number. Returns the bytes that are free now.
    mutating func forget(through sequence: UInt64) -> Int {
        guard sequence > floor else { return 0 }
        floor = sequence
        var bytes = 0
        while forgotten < stored.count, stored[forgotten].sequence <= sequence {
            bytes += stored[forgotten].record.bytes
            stored[forgotten].record.result = .abandoned
            forgotten += 1
        }
        guard 2 * forgotten >= stored.count, forgotten > 0 else { return bytes }
        // Only what is stored counts as the client's memory.
        if stored.capacity > max(Self.capacityKept, 8 * (stored.count - forgotten)) {
            stored = Array(operations)
        } else {
            stored.removeFirst(forgotten)
        }
        forgotten = 0
        return bytes
    }

    var bytes: Int { operations.reduce(ClientRequestLimits.recordBytes) { $0 + $1.record.bytes } }

    /// The index of the sequence number, or the index at which it would be inserted. New ones are mostly the highest.
    private func place(of sequence: UInt64) -> Int {
        if stored.isEmpty || stored[stored.count - 1].sequence < sequence { return stored.count }
        var (low, high) = (forgotten, stored.count)
        while low < high {
            let middle = (low + high) / 2
            if stored[middle].sequence < sequence { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
