/// Wing and Gong's search for an order that explains a history, with Lowe's cache.
///
///         ┌── call: the model accepts it, and the configuration is new: place it, continue at the head
///         │   call: otherwise: continue with the next event
///     ────┤
///         │   return: its operation should have been placed before: undo the last placement, continue after it
///         └── all operations with a response are placed: the order is complete
///
/// An observation that the model accepts is placed at once, without trying alternatives: any order that works without it at this point also works
/// with it. A write of the current value is not an observation, because it may be needed later. An open operation that would change nothing now is
/// skipped, because it never has to be placed.
struct Search<M: SequentialModel> {
    enum Result {
        case found
        case exhausted
        case overBudget
    }
    struct Frame {
        var operation: Int32
        var isObservation: Bool
        var stateBefore: M.State
        init(operation: Int32, isObservation: Bool, stateBefore: M.State) {
            self.operation = operation
            self.isObservation = isObservation
            self.stateBefore = stateBefore
        }
    }

    let model: M
    let operations: [ClientOperation<M.Input, M.Output>]
    let isObservation: [Bool]
    var events: EventList
    var cache: ConfigurationCache<M.State>
    var state: M.State
    /// The placed operations, as a stack and as a set with its hash.
    var placed: [Frame] = []
    var set: [UInt64]
    var setHash: UInt64 = 0
    /// The number of operations with a response that are not placed yet.
    var responsesLeft: Int
    /// The number of model steps.
    var steps = 0
    var best: LongestPrefix
    init(_ model: M, _ operations: [ClientOperation<M.Input, M.Output>]) {
        self.model = model
        self.operations = operations
        isObservation = operations.map { operation in
            operation.output.map { model.isObservation(operation.input, $0) } ?? false
        }
        events = EventList(operations)
        state = model.initialState
        let words = (operations.count + 63) / 64
        set = Array(repeating: 0, count: words)
        cache = ConfigurationCache(wordsPerSet: words)
        responsesLeft = operations.count { $0.completedAt != nil }
        best = LongestPrefix(responsesLeft: responsesLeft)
        placed.reserveCapacity(operations.count)
    }
    mutating func run(stepsMax: Int) -> Result {
        settle()
        var node = events.first
        while responsesLeft > 0 {
            // Since an operation with a response is not placed yet, the list contains a return after this node.
            let operation = events.operation[Int(node)]
            if events.isCall(node) {
                if steps >= stepsMax { return .overBudget }
                node = place(operation) ? events.first : events.next[Int(node)]
            } else {
                best.consider(responsesLeft: responsesLeft, placed, blocked: operation)
                guard let removed = takeBack() else { return .exhausted }
                node = events.next[Int(events.callNode[Int(removed)])]
            }
        }
        return .found
    }

    /// Places the operation next if the model accepts it and the resulting configuration was not visited before.
    mutating func place(_ operation: Int32) -> Bool {
        // `settle` has already placed all observations that the state allows.
        if isObservation[Int(operation)] { return false }
        guard let after = step(operation) else { return false }
        if events.isOpen(operation), after == state { return false }
        push(operation, after)
        settle()
        if cache.insert(set, setHash, state) { return true }
        _ = takeBack()
        return false
    }

    /// Places all observations that can come next.
    mutating func settle() {
        var before: Int32 = 0
        while responsesLeft > 0, events.isCall(events.next[Int(before)]) {
            let node = events.next[Int(before)]
            let operation = events.operation[Int(node)]
            if isObservation[Int(operation)], step(operation) != nil {
                push(operation, state)
            } else {
                before = node
            }
        }
    }
    mutating func step(_ operation: Int32) -> M.State? {
        steps += 1
        return model.step(state, operations[Int(operation)].input, operations[Int(operation)].output)
    }
    mutating func push(_ operation: Int32, _ after: M.State) {
        placed.append(Frame(operation: operation, isObservation: isObservation[Int(operation)], stateBefore: state))
        state = after
        flip(operation)
        events.lift(operation)
        if !events.isOpen(operation) { responsesLeft -= 1 }
    }

    /// Undoes the last operation that is not an observation, and all operations placed after it.
    mutating func takeBack() -> Int32? {
        while let frame = placed.popLast() {
            state = frame.stateBefore
            flip(frame.operation)
            events.putBack(frame.operation)
            if !events.isOpen(frame.operation) { responsesLeft += 1 }
            if !frame.isObservation { return frame.operation }
        }
        return nil
    }
    mutating func flip(_ operation: Int32) {
        set[Int(operation) >> 6] ^= 1 << UInt64(operation & 63)
        // The hash combines one word per operation with XOR, so it does not depend on the order of insertion.
        var word = UInt64(operation) &* 0x9E37_79B9_7F4A_7C15 &+ 0xBF58_476D_1CE4_E5B9
        word = (word ^ (word >> 30)) &* 0x94D0_49BB_1331_11EB
        setHash ^= word ^ (word >> 31)
    }
}

/// The longest order that a failed search has found, and the operation that blocks it.
struct LongestPrefix {
    var responsesLeft: Int
    var order: [Int32] = []
    /// Negative until the first order is found.
    var blocked: Int32 = -1
    init(responsesLeft: Int) { self.responsesLeft = responsesLeft }

    /// The longest order is the one with the most operations that have a response; if two are equal, the one with fewer open operations.
    mutating func consider<M: SequentialModel>(
        responsesLeft left: Int, _ placed: [Search<M>.Frame], blocked operation: Int32
    ) {
        if blocked >= 0 {
            guard left < responsesLeft || (left == responsesLeft && placed.count < order.count) else { return }
        }
        responsesLeft = left
        blocked = operation
        order.removeAll(keepingCapacity: true)
        for frame in placed { order.append(frame.operation) }
    }
}

/// The configurations that a search has visited: the set of placed operations and the resulting state (Lowe 2017).
///
/// The hash only selects the slot. Sets and states are compared completely, so collisions cannot cause a wrong result.
struct ConfigurationCache<State: Hashable> {
    /// The entry's number plus one; 0 for an empty slot. Open addressing: the size is a power of two, and at most half of the slots are used.
    var slots: [Int32] = Array(repeating: 0, count: 64)
    var hashes: [UInt64] = []
    var states: [State] = []
    /// The bit sets of all entries, one after the other.
    var words: [UInt64] = []
    let wordsPerSet: Int
    init(wordsPerSet: Int) { self.wordsPerSet = wordsPerSet }

    /// Adds a configuration; returns `false` if it is already present. `setHash` is a hash of `set`.
    mutating func insert(_ set: [UInt64], _ setHash: UInt64, _ state: State) -> Bool {
        let hash = setHash ^ (UInt64(bitPattern: Int64(state.hashValue)) &* 0x9E37_79B9_7F4A_7C15)
        var slot = Self.slot(hash, mask: slots.count - 1)
        while slots[slot] != 0 {
            let entry = Int(slots[slot]) - 1
            if hashes[entry] == hash, isEqual(entry, set), states[entry] == state { return false }
            slot = (slot + 1) & (slots.count - 1)
        }
        hashes.append(hash)
        states.append(state)
        words.append(contentsOf: set)
        slots[slot] = Int32(hashes.count)
        if 2 * hashes.count > slots.count { grow() }
        return true
    }
    func isEqual(_ entry: Int, _ set: [UInt64]) -> Bool {
        let start = entry * wordsPerSet
        for word in 0..<wordsPerSet where words[start + word] != set[word] { return false }
        return true
    }
    static func slot(_ hash: UInt64, mask: Int) -> Int { Int(truncatingIfNeeded: hash ^ (hash >> 32)) & mask }
    mutating func grow() {
        slots = Array(repeating: 0, count: 2 * slots.count)
        let mask = slots.count - 1
        for (entry, hash) in hashes.enumerated() {
            var slot = Self.slot(hash, mask: mask)
            while slots[slot] != 0 { slot = (slot + 1) & mask }
            slots[slot] = Int32(entry + 1)
        }
    }
}
