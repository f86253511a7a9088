public import FaultyNetwork

/// The links that a network partition cuts.
public enum NetworkPartitionShape: String, Hashable, Sendable, CaseIterable {
    /// One member can neither send nor receive.
    case isolated
    /// One member can send, but not receive.
    case noInbound
    /// One member can receive, but not send.
    case noOutbound
    /// One member with a minority of the others is separated from the majority.
    case halves
    /// Two halves are connected by only one member.
    case bridge
    /// Every member receives from a majority, and no two from the same one. With fewer than five members, each receives from one other member only.
    case ring
    /// No member can reach any other.
    case allIsolated

    /// The name in progress output.
    var name: String {
        switch self {
        case .noInbound: "no inbound"
        case .noOutbound: "no outbound"
        case .allIsolated: "all isolated"
        case .isolated, .halves, .bridge, .ring: rawValue
        }
    }

    /// The shapes for a fault of one member, and those for a fault of all.
    static func choices(for target: PlannedFault.Target) -> [NetworkPartitionShape] {
        switch target {
        case .leader, .follower: [.isolated, .noInbound, .noOutbound, .halves, .bridge]
        case .all: [.ring, .allIsolated]
        }
    }

    /// Returns the links to cut.
    ///
    /// - Parameters:
    ///   - member: the central member of the shape, from 1.
    ///   - count: the number of members.
    public func cuts(around member: Int, of count: Int) -> Set<NetworkLink> {
        // Returns the distance of another member, counted around the circle from `member`.
        func place(_ other: Int) -> Int { (other - member + count) % count }
        var cuts: Set<NetworkLink> = []
        for from in 1...count {
            for to in 1...count where from != to && isCut(place(from), place(to), of: count) {
                cuts.insert(NetworkLink(from: from, to: to))
            }
        }
        return cuts
    }

    private func isCut(_ from: Int, _ to: Int, of count: Int) -> Bool {
        let minority = (count - 1) / 2
        switch self {
        case .isolated: return from == 0 || to == 0
        case .noInbound: return to == 0
        case .noOutbound: return from == 0
        case .halves: return (from < minority) != (to < minority)
        case .bridge: return from != 0 && to != 0 && (from <= count / 2) != (to <= count / 2)
        case .ring:
            let distance = (to - from + count) % count
            return count < 5 ? distance != 1 : min(distance, count - distance) > (count + 2) / 4
        case .allIsolated: return true
        }
    }
}
