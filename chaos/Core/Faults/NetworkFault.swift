public import FaultyNetwork

/// The effect of a fault on the links between members, or between clients and members, from its start to its end.
public struct NetworkFault: Hashable, Sendable {
    /// Milliseconds between two changes of a flapping link.
    private static let flapPeriods = 80...500

    private let cuts: Set<NetworkLink>
    private let trouble: LinkCondition
    /// Nil if the fault is constant.
    private let period: Int?
    /// A description for reports.
    public let name: String

    /// Returns nil for a fault that does not affect links.
    ///
    /// - Parameter victim: the target member; any member if the fault affects all.
    public init?(_ plannedFault: PlannedFault, against victim: Int, of count: Int) {
        let choice = Int(plannedFault.choice % 1_000_003)
        switch plannedFault.nemesis {
        case .kill, .pause, .damage, .transfer, .rolling, .members, .compact, .copy, .setback, .clock, .disk, .power,
            .overload:
            return nil
        case .partition, .flap:
            let shapes = NetworkPartitionShape.choices(for: plannedFault.target)
            let shape = shapes[choice % shapes.count]
            cuts = shape.cuts(around: victim, of: count)
            trouble = LinkCondition(isCut: true)
            let periods = Self.flapPeriods
            period = plannedFault.nemesis == .flap ? periods.lowerBound + choice % periods.count : nil
            name = shape.name
        case .slow:
            let isForAll = plannedFault.target == .all
            cuts = (isForAll ? NetworkPartitionShape.allIsolated : .isolated).cuts(around: victim, of: count)
            trouble = LinkCondition(
                delay: .milliseconds(10 + choice % 300), bytesPerSecond: choice.isMultiple(of: 2) ? 100_000 : nil,
                lostPercent: choice % 16)
            period = nil
            name = "delay \(trouble.delay)"
        case .clients:
            let members = plannedFault.target == .all ? 1...count : victim...victim
            let there = members.map { NetworkLink(from: NetworkLink.external, to: $0) }
            let back = members.map { NetworkLink(from: $0, to: NetworkLink.external) }
            let late = LinkCondition(delay: .milliseconds(10 + choice % 300), bytesPerSecond: 100_000)
            let cut = LinkCondition(isCut: true)
            let manners = [
                ("requests lost", there, cut), ("responses lost", back, cut),
                ("requests and responses lost", there + back, cut),
                ("requests and responses late", there + back, late),
            ]
            let (name, ways, trouble) = manners[choice % manners.count]
            (self.name, cuts, self.trouble) = (name, Set(ways), trouble)
            period = nil
        }
    }

    /// Returns the conditions of all affected links at this many milliseconds after the start of the fault.
    public func states(after milliseconds: Int) -> [NetworkLink: LinkCondition] {
        if let period, (milliseconds / period) % 2 == 1 { return [:] }
        return Dictionary(uniqueKeysWithValues: cuts.map { ($0, trouble) })
    }
}
