/// A planned fault. The target member is chosen when the fault starts, because the leader is not known before.
public struct PlannedFault: Hashable, Sendable {
    public enum Target: String, Hashable, Sendable, CaseIterable { case leader, follower, all }

    public var nemesis: Nemesis
    public var target: Target
    /// Milliseconds since the start of the fault phase.
    public var start: Int
    /// Milliseconds from the start to the end of the fault.
    public var duration: Int
    /// Selects one of several possible targets.
    public var choice: UInt64

    public init(nemesis: Nemesis, target: Target, start: Int, duration: Int, choice: UInt64) {
        self.nemesis = nemesis
        self.target = target
        self.start = start
        self.duration = duration
        self.choice = choice
    }
}
