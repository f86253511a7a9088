/// Identifies an entry by term and index. All logs that contain the entry have the same entries before it (log matching, §3.5).
/// The greater of two logs' last entries is the more up-to-date one: the later term, then the longer log (§3.6.1).
public struct LogEnd: Hashable, Comparable, Sendable {
    public var term: Term
    public var index: LogIndex

    @inlinable
    public init(_ term: Term, _ index: LogIndex) {
        self.term = term
        self.index = index
    }

    @inlinable
    public static func < (a: LogEnd, b: LogEnd) -> Bool { (a.term, a.index) < (b.term, b.index) }
}
