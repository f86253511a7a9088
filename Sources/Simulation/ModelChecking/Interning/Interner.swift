/// Gives equal values equal numbers, in order of first use. It stores whole values, not only hashes, so it never takes two different
/// values for equal.
struct Interner<Value: Hashable> {
    private(set) var values: [Value] = []
    /// Hash table with open addressing. It stores each number plus one; 0 marks a free slot.
    private var table: [UInt32]

    init(capacity: Int = 0) {
        values.reserveCapacity(capacity)
        table = [UInt32](repeating: 0, count: 1 << 10)
    }

    var count: Int { values.count }

    subscript(number: UInt32) -> Value { values[Int(number)] }

    /// The number of the value, and whether it is new.
    mutating func intern(_ value: Value) -> (number: UInt32, isNew: Bool) {
        let mask = table.count - 1
        var slot = value.hashValue & mask
        while table[slot] != 0 {
            let number = table[slot] - 1
            if values[Int(number)] == value { return (number, false) }
            slot = (slot + 1) & mask
        }
        let number = UInt32(values.count)
        values.append(value)
        table[slot] = number + 1
        if values.count * 10 > table.count * 7 { grow() }
        return (number, true)
    }

    private mutating func grow() {
        table = []
        var count = 1 << 10
        while count * 35 < values.count * 100 { count *= 2 }
        let mask = count - 1
        table = [UInt32](repeating: 0, count: count)
        for (number, value) in values.enumerated() {
            var slot = value.hashValue & mask
            while table[slot] != 0 { slot = (slot + 1) & mask }
            table[slot] = UInt32(number) + 1
        }
    }
}
