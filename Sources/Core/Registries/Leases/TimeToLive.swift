/// How long a lease lasts after its grant, and after each renewal.
public struct TimeToLive: Hashable, Comparable, Sendable {
    public var milliseconds: UInt64

    @inlinable
    public init(milliseconds: UInt64) { self.milliseconds = min(milliseconds, Self.millisecondsMax) }

    @inlinable
    public init(seconds: UInt64) {
        self.init(milliseconds: seconds > Self.millisecondsMax / 1_000 ? .max : seconds * 1_000)
    }

    /// etcd's limit, 9,000,000,000 s. It is low enough that adding it to cluster time does not overflow.
    public static let millisecondsMax: UInt64 = 9_000_000_000_000

    @inlinable
    public var nanoseconds: UInt64 { milliseconds * 1_000_000 }

    /// Rounded up, and at least 1.
    public var wholeSeconds: UInt64 { max((milliseconds + 999) / 1_000, 1) }

    @inlinable
    public static func < (a: TimeToLive, b: TimeToLive) -> Bool { a.milliseconds < b.milliseconds }
}
