/// The attributes that members have published, and the IDs of removed members.
public struct MemberTable: Hashable, Sendable {
    /// In ascending order of ids.
    public private(set) var members: [MemberAttributes] = []
    /// The members after the last configuration entry, whether they have published anything or not. Ascending; empty before any such entry.
    public private(set) var present: [UInt64] = []
    /// Former members, whose removal is permanent. Ascending.
    public private(set) var removed: [UInt64] = []
    /// How long members keep their votes, for those that have pledged it. In ascending order of IDs.
    public private(set) var pledges: [VotePledge] = []

    public init() {}

    public subscript(id: UInt64) -> MemberAttributes? { members.first { $0.id == id } }

    /// The recorded incarnation of a member. Every message needs it.
    public func incarnation(of id: UInt64) -> MemberIncarnation? {
        members.firstIndex { $0.id == id }.map { members[$0].incarnation }
    }

    /// Whether the ID belonged to a removed member. Such an ID is never used again.
    public func isRemoved(_ id: UInt64) -> Bool { Self.contains(removed, id) }

    /// Replaces the attributes that the member published before.
    ///
    /// Ignores removed members, and attributes from another disk or an earlier incarnation than the recorded one.
    /// The first disk that publishes for a member remains its only one.
    mutating func publish(_ attributes: MemberAttributes) {
        guard !isRemoved(attributes.id), self[attributes.id]?.incarnation.mayBecome(attributes.incarnation) ?? true
        else { return }
        let place = members.firstIndex { $0.id >= attributes.id } ?? members.count
        if place < members.count, members[place].id == attributes.id {
            members[place] = attributes
        } else {
            members.insert(attributes, at: place)
        }
    }

    /// Replaces the member's earlier pledge. Ignores members that have published nothing:
    /// such a member could restart with another disk, which does not know the pledge.
    mutating func take(_ pledge: VotePledge) {
        guard self[pledge.member] != nil else { return }
        pledges.removeAll { $0.member == pledge.member }
        guard pledge.nanoseconds > 0 else { return }
        pledges.insert(pledge, at: pledges.firstIndex { $0.member > pledge.member } ?? pledges.count)
    }

    /// How long the member keeps its vote, in nanoseconds; nil if it has pledged nothing.
    public func pledge(of id: UInt64) -> UInt64? { pledges.first { $0.member == id }?.nanoseconds }

    /// Makes `ids` the members. Earlier members that are not among them are removed forever.
    ///
    /// The first members of a cluster are in no entry. They are voters, so their removal begins with a joint configuration that names them.
    /// So they are `present` when the next configuration does not name them.
    mutating func configure(_ ids: [UInt64]) {
        let ids = ids.sorted()
        for id in present + members.map(\.id) where !Self.contains(ids, id) && !isRemoved(id) {
            removed.insert(id, at: Self.place(removed, id))
        }
        members.removeAll { !Self.contains(ids, $0.id) }
        pledges.removeAll { !Self.contains(ids, $0.member) }
        present = ids
    }

    init?(members: [MemberAttributes], present: [UInt64], removed: [UInt64]) {
        guard Self.isAscending(members.map(\.id)), Self.isAscending(present), Self.isAscending(removed) else {
            return nil
        }
        self.members = members
        self.present = present
        self.removed = removed
    }

    /// Adds a pledge from a snapshot. Returns false if it is not valid.
    mutating func restore(_ pledge: VotePledge) -> Bool {
        let isBehindOthers = pledges.last.map { $0.member < pledge.member } ?? true
        guard self[pledge.member] != nil, pledge.nanoseconds > 0, isBehindOthers else { return false }
        pledges.append(pledge)
        return true
    }

    private static func isAscending(_ ids: [UInt64]) -> Bool { zip(ids, ids.dropFirst()).allSatisfy { $0 < $1 } }

    private static func place(_ ids: [UInt64], _ id: UInt64) -> Int {
        var low = 0
        var high = ids.count
        while low < high {
            let middle = (low + high) / 2
            if ids[middle] < id { low = middle + 1 } else { high = middle }
        }
        return low
    }

    private static func contains(_ ids: [UInt64], _ id: UInt64) -> Bool {
        let place = place(ids, id)
        return place < ids.count && ids[place] == id
    }
}
