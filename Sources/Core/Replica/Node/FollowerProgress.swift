internal import Raft

/// The replication progress of each member, and the tick at which it last changed. Kept by the leader.
struct FollowerProgress: Sendable {
    private struct Mark: Sendable {
        var match: LogIndex
        /// The snapshot that the member is receiving, and the bytes that it has acknowledged.
        var snapshot: LogIndex?
        var offset: UInt64 = 0
        var tick: UInt64
    }

    private var marks: [MemberID: Mark] = [:]

    mutating func note(_ statuses: [MemberStatus], at tick: UInt64) {
        var noted: [MemberID: Mark] = [:]
        for status in statuses {
            var mark = Mark(match: status.match, tick: tick)
            if case .snapshot(let index, let offset) = status.flow { (mark.snapshot, mark.offset) = (index, offset) }
            if let last = marks[status.member] {
                let isSame = (last.match, last.snapshot, last.offset) == (mark.match, mark.snapshot, mark.offset)
                if isSame { mark.tick = last.tick }
            }
            noted[status.member] = mark
        }
        marks = noted
    }

    /// Whether the member made progress less than `timeLimit` ticks ago. True for a member without a record.
    func isMoving(_ member: MemberID, at tick: UInt64, timeLimit: UInt64) -> Bool {
        guard let mark = marks[member] else { return true }
        return tick - mark.tick < timeLimit
    }
}
