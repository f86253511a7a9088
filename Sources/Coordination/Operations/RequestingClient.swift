#if Mutations
    internal import Mutations
#endif

/// A client with an issued ID, and its latest requests.
struct RequestingClient: Hashable, Sendable {
    struct Numbered: Hashable, Sendable {
        var sequence: UInt64
        var record: ClientRequestRecord
    }

    /// The user to whom the ID belongs; empty if authentication was off. For other users the client does not exist.
    let user: UserName
    /// Cluster time at which the client is removed unless it sends something.
    var idleUntil: UInt64
    /// Results up to this sequence number are no longer stored.
    private(set) var floor: UInt64 = 0
    /// In ascending order. A slice, so that removing the first ones moves nothing.
    private(set) var operations: ArraySlice<Numbered> = []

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
        self.operations = operations[...]
    }

    subscript(sequence: UInt64) -> ClientRequestRecord? {
        let place = place(of: sequence)
        return place < operations.endIndex && operations[place].sequence == sequence ? operations[place].record : nil
    }

    /// Stores the result of a new request, and keeps at most `kept` results in total. Returns the bytes of the results that it removed.
    mutating func remember(_ sequence: UInt64, _ record: ClientRequestRecord, kept: Int) -> Int {
        let (new, place) = (Numbered(sequence: sequence, record: record), place(of: sequence))
        if place == operations.endIndex { operations.append(new) } else { operations.insert(new, at: place) }
        #if Mutations
            if operations.count == kept, hasMutation(.keepsOneResultTooFew) {
                return forget(through: operations[operations.startIndex].sequence)
            }
        #endif
        guard operations.count > kept else { return 0 }
        return forget(through: operations[operations.startIndex].sequence)
    }

    /// Removes the results up to this sequence number. Returns the bytes that are free now.
    mutating func forget(through sequence: UInt64) -> Int {
        guard sequence > floor else { return 0 }
        floor = sequence
        var (bytes, end) = (0, operations.startIndex)
        while end < operations.endIndex, operations[end].sequence <= sequence {
            bytes += operations[end].record.bytes
            // The slice's buffer would keep the result.
            operations[end].record.result = .abandoned
            end += 1
        }
        if end == operations.endIndex { operations = [] } else { operations.removeFirst(end - operations.startIndex) }
        return bytes
    }

    var bytes: Int { operations.reduce(ClientRequestLimits.recordBytes) { $0 + $1.record.bytes } }

    /// The index of the sequence number, or the index at which it would be inserted. New ones are mostly the highest.
    private func place(of sequence: UInt64) -> Int {
        if let last = operations.last, last.sequence < sequence { return operations.endIndex }
        var (low, high) = (operations.startIndex, operations.endIndex)
        while low < high {
            let middle = (low + high) / 2
            if operations[middle].sequence < sequence { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
