/// The errors of the members' clocks.
public enum ClockFault {
    /// Jumps of the system time in seconds, forwards or backwards: a correction, a time zone, a day, ten years.
    private static let jumps = [2, 3_600, 86_400, 315_360_000]
    /// Drift of the other clocks in parts per million. Quartz clocks drift by a few tens, and the kernel corrects at most 500.
    private static let drifts = [200, -200, 0, 100, -100]

    /// Returns the error of a member's system time during a fault. It differs between members.
    ///
    /// - Parameter choice: the `choice` of the planned fault.
    public static func jump(_ choice: UInt64, of member: Int) -> Duration {
        let turn = Int(choice % 1_000_003) + member
        return .seconds(jumps[turn / 2 % jumps.count] * (turn.isMultiple(of: 2) ? 1 : -1))
    }

    /// The member's number starts at 1.
    public static func drift(of member: Int) -> Int { drifts[(member - 1) % drifts.count] }
}
