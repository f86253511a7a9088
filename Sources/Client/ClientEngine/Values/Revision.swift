/// The version number of the store. Each write that changes something creates the next revision.
public struct Revision: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let number: Int64

    public init(_ number: Int64) { self.number = number }

    /// The following revision. At the highest possible number it is the same revision.
    public var next: Revision { Revision(number == .max ? number : number + 1) }

    public static func < (a: Self, b: Self) -> Bool { a.number < b.number }

    public var description: String { String(number) }
}
