/// A fault that was injected.
public struct FaultRecord: Hashable, Sendable {
    public var nemesis: Nemesis
    public var target: PlannedFault.Target
    /// The affected members, numbered from 1, ascending, never empty.
    public var members: [Int]
    /// The start and the end of the fault, in nanoseconds since the start of the run.
    public var start: UInt64
    public var end: UInt64

    public init(nemesis: Nemesis, target: PlannedFault.Target, members: [Int], start: UInt64, end: UInt64) {
        self.nemesis = nemesis
        self.target = target
        self.members = members
        self.start = start
        self.end = end
    }
}

extension FaultRecord: CustomStringConvertible {
    public var description: String {
        "\(Seconds.text(start, digits: 3)) to \(Seconds.text(end, digits: 3)): \(nemesis.rawValue) of"
            + members.map { " m\($0)" }.joined()
    }
}
