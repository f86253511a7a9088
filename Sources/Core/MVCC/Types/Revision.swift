/// The version of the whole store. A new store has revision 1, and each write that changes something adds exactly 1.
///
/// 0 stands for "none" (a key that does not exist) or "the latest" (in a query), as in etcd. No arithmetic uses numbers from clients,
/// so they cannot cause an overflow.
public struct Revision: Hashable, Comparable, Sendable {
    public var number: Int64

    @inlinable
    public init(_ number: Int64) { self.number = number }

    /// No revision, or the latest one, depending on the context.
    public static let zero = Revision(0)
    /// The revision of a store without any writes.
    public static let initial = Revision(1)
    /// The compaction floor of a store that was never compacted.
    public static let nothingCompacted = Revision(-1)

    @inlinable public var next: Revision { Revision(number + 1) }

    @inlinable
    public static func < (a: Revision, b: Revision) -> Bool { a.number < b.number }
}
