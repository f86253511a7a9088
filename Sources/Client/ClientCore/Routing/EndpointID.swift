/// Identifies a link by its index: one of the client's endpoints, or one of the addresses of its name.
public struct EndpointID: Hashable, Comparable, Sendable {
    public let index: Int

    public init(index: Int) { self.index = index }

    public static func < (a: Self, b: Self) -> Bool { a.index < b.index }
}
