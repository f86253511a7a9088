/// Raises or clears an alarm.
public struct AlarmChange: Hashable, Sendable {
    public var alarm: Alarm
    public var isRaised: Bool
    /// Whether a member detected the problem itself. It then also clears the alarm. Alarms that an operator raised are cleared by operators.
    public var isOwn: Bool

    public init(_ alarm: Alarm, isRaised: Bool, isOwn: Bool = false) {
        self.alarm = alarm
        self.isRaised = isRaised
        self.isOwn = isOwn
    }
}
