/// A small random number generator. The same seed gives the same numbers on every machine and in every release.
///
/// Sebastiano Vigna's splitmix64: 64 bits of state, full period, passes the usual statistical tests. Do not use it for secrets.
public struct SplitMix64: RandomNumberGenerator, Hashable, Sendable {
    private var state: UInt64

    public init(seed: UInt64) { state = seed }

    public mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    /// A number from 0 to `bound` - 1, with a bias below bound / 2⁶⁴. Unlike `Int.random(in:using:)`, it is the same with every release of Swift.
    @inlinable
    public mutating func draw(below bound: Int) -> Int {
        Int(truncatingIfNeeded: next().multipliedFullWidth(by: UInt64(bitPattern: Int64(bound))).high)
    }
}
