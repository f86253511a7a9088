public import Determinism

/// A probability in whole millionths, so that no decision of a run depends on floating-point rounding.
public struct Odds: Hashable, Comparable, Sendable {
    public var perMillion: UInt32

    @inlinable
    public init(perMillion: UInt32) { self.perMillion = min(perMillion, 1_000_000) }

    public static let never = Odds(perMillion: 0)
    public static let always = Odds(perMillion: 1_000_000)

    @inlinable
    public static func < (a: Odds, b: Odds) -> Bool { a.perMillion < b.perMillion }

    /// The sum of the probabilities, at most ``always``.
    @inlinable
    public static func + (a: Odds, b: Odds) -> Odds { Odds(perMillion: a.perMillion + b.perMillion) }
}

extension SplitMix64 {
    /// Draws no random number if the probability is zero.
    @inlinable
    public mutating func happens(_ odds: Odds) -> Bool {
        odds.perMillion != 0 && draw(below: 1_000_000) < Int(odds.perMillion)
    }
}
