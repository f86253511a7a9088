internal import Raft

/// S11: the majorities of successive configurations overlap.
extension Configuration {
    /// Whether every majority of one configuration overlaps every majority of the other. Tries each set of voters, because there are few.
    static func majoritiesMeet(_ a: Configuration, _ b: Configuration) -> Bool {
        let voters = Array(Set(a.voters + a.outgoing + b.voters + b.outgoing)).sorted()
        return !(0..<1 << voters.count).contains { set in
            let side = voters.indices.filter { set >> $0 & 1 == 1 }.map { voters[$0] }
            let other = voters.filter { !side.contains($0) }
            return a.isMajority(where: side.contains) && b.isMajority(where: other.contains)
        }
    }

    /// Whether a majority of each half fulfils the condition. Implemented again here, because the core's own implementation is under test.
    func isMajority(where holds: (MemberID) -> Bool) -> Bool {
        [voters, outgoing].allSatisfy { half in half.isEmpty || half.count(where: holds) > half.count / 2 }
    }
}
