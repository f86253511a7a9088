/// Identifies a version in a ``VersionLog``: the number of its chunk, and its slot there. Later versions have higher IDs.
///
/// Members with the same state may have different IDs, so no result depends on them.
struct VersionID: Hashable, Sendable {
    var number: UInt64

    /// An ID that no version has.
    static let none = VersionID(number: 0)

    var chunk: UInt64 { number >> 6 }
    var slot: UInt64 { number & 63 }
}

/// A set of the numbers below 64. The elements of a sparse array are found by their rank in such a set.
struct SlotSet: Hashable, Sendable {
    var bits: UInt64 = 0

    var count: Int { bits.nonzeroBitCount }
    var isEmpty: Bool { bits == 0 }

    subscript(slot: UInt64) -> Bool {
        get { bits &>> slot & 1 != 0 }
        set { bits = newValue ? bits | 1 &<< slot : bits & ~(1 &<< slot) }
    }

    /// The number of lower slots in the set.
    func rank(of slot: UInt64) -> Int {
        let below = (1 &<< slot) &- 1 as UInt64
        // Most sets have no gap, and not every processor has an instruction that counts bits.
        return bits & below == below ? Int(truncatingIfNeeded: slot) : (bits & below).nonzeroBitCount
    }
}
