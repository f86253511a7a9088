/// One direction between two members, which are numbered from 1. ``external`` stands for all other processes.
public struct NetworkLink: Hashable, Sendable {
    public static let external = 0

    public var from: Int
    public var to: Int

    public init(from: Int, to: Int) { (self.from, self.to) = (from, to) }
}
