/// The final state of a member: how much of the log it has applied, and a hash of its store.
public struct FinalState: Hashable, Sendable {
    public var member: Int
    /// The index of the last log entry that it has applied.
    public var applied: UInt64
    /// The hash of the whole store at the last revision, and the compacted revision.
    public var hash: UInt32
    public var compactRevision: Int64

    public init(member: Int, applied: UInt64, hash: UInt32, compactRevision: Int64) {
        self.member = member
        self.applied = applied
        self.hash = hash
        self.compactRevision = compactRevision
    }

    /// Returns the members that have not caught up, and whether the others have different stores.
    ///
    /// - Parameter committed: the highest commit index that any member reported before the states were read.
    public static func problems(about states: [FinalState], committed: UInt64) -> [String] {
        var problems = states.filter { $0.applied < committed }.map {
            "m\($0.member) did not catch up: it applied \($0.applied) of \(committed) log entries"
        }
        let level = states.filter { $0.applied >= committed }
        if Set(level.map { [UInt64($0.hash), UInt64(bitPattern: $0.compactRevision)] }).count > 1 {
            let hashes = level.map {
                "m\($0.member) \(String($0.hash, radix: 16)) (compacted at \($0.compactRevision))"
            }
            problems.append("the members' final data differs; hashes: \(hashes.joined(separator: ", "))")
        }
        return problems
    }
}
