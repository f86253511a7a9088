/// Identifies a call from start to end, across all its attempts. IDs are issued in ascending order.
public struct RoutedCallID: Hashable, Comparable, Sendable {
    public let number: UInt64

    public init(number: UInt64) { self.number = number }

    public static func < (a: Self, b: Self) -> Bool { a.number < b.number }
}
