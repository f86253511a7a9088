/// Identifies a request to read a piece of a stored snapshot. The caller chooses it.
public struct SnapshotRequestID: Hashable, Sendable {
    public var rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}
