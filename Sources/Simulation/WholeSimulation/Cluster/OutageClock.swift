/// Counts the time in which a majority of the members is down, and the others must have noticed.
struct OutageClock {
    static let interval = Duration.milliseconds(100)

    private(set) var total = Duration.zero
    private var current = Duration.zero

    /// Call this once in each interval.
    mutating func sample(_ members: [MemberService], election: Duration) {
        let up = members.filter { $0.process != nil }
        // A leader that is paused or slow counts its own time until it steps down.
        let isKnown = up.allSatisfy { $0.process?.isPaused == false && $0.machine.stepNanoseconds == 0 }
        current = up.count <= members.count / 2 && isKnown ? current + Self.interval : .zero
        // A leader takes up to two election timeouts to step down, and two more count as an election.
        if current > election * 4 + Self.interval * 2 { total += Self.interval }
    }
}
