internal import Determinism

extension SplitMix64 {
    /// A number from 0 to `bound` - 1. Unlike `Int.random(in:using:)`, it is the same with every release of Swift, so seeds stay valid.
    mutating func draw(below bound: Int) -> Int {
        Int(truncatingIfNeeded: next().multipliedFullWidth(by: UInt64(bitPattern: Int64(bound))).high)
    }
}
