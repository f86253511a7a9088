/// The faults of the links between the members of a local cluster. Members are given by their numbers.
public struct NetworkFaults: Hashable, Sendable {
    static let delayMillisecondsMax = 60_000

    /// Members reach only those of their own group. The members that are in no group form one more.
    private(set) var groups: [[Int]] = []
    /// By how many milliseconds the messages from and to a member are late.
    private(set) var delays: [Int: Int] = [:]

    public init() {}

    /// Nil if a member is in two groups, or a value is out of range.
    init?(groups: [[Int]], delays: [Int: Int]) {
        let named = Array(groups.joined())
        guard Set(named).count == named.count, !groups.contains([]),
            delays.values.allSatisfy((1...Self.delayMillisecondsMax).contains)
        else { return nil }
        (self.groups, self.delays) = (groups, delays)
    }

    /// A number that is equal for members that reach each other. `member` is nil for a member that was added by hand.
    func side(of member: Int?) -> Int { groups.firstIndex { member.map($0.contains) ?? false } ?? groups.count }

    /// The delay of messages between two members; nil if they are lost.
    func delay(between member: Int, and peer: Int?) -> Duration? {
        guard side(of: member) == side(of: peer) else { return nil }
        return .milliseconds((delays[member] ?? 0) + (peer.flatMap { delays[$0] } ?? 0))
    }

    // MARK: Changes

    /// - Parameter resolve: returns the number of a member.
    mutating func apply(
        _ change: NetworkChange, to layout: ClusterLayout, resolve: (MemberSelector) throws(CommandError) -> Int
    ) throws(CommandError) {
        switch change {
        case .heal: self = NetworkFaults()
        case .slow(let member, let milliseconds): delays[try resolve(member)] = milliseconds == 0 ? nil : milliseconds
        case .isolate(let member):
            let number = try resolve(member)
            removeFromGroups(number)
            groups.append([number])
        case .partition(let selectors):
            var named = try selectors.map { (group) throws(CommandError) in try group.map(resolve).sorted() }
            guard NetworkFaults(groups: named, delays: [:]) != nil else {
                throw CommandError("a member is named twice. Nothing was changed")
            }
            // Members that were added by hand, or are added later, belong to the last group then.
            if named.count > 1, named.joined().count == layout.memberCount { named.removeLast() }
            groups = named
        }
    }

    mutating func forget(_ member: Int) {
        removeFromGroups(member)
        delays[member] = nil
    }

    mutating func removeCuts() { groups = [] }

    private mutating func removeFromGroups(_ member: Int) {
        groups = groups.map { $0.filter { $0 != member } }.filter { !$0.isEmpty }
    }

    // MARK: Texts

    /// One sentence for each fault, without a full stop.
    ///
    /// - Parameter others: the names of members that were added by hand.
    func descriptions(in layout: ClusterLayout, others: [String] = []) -> [String] {
        let rest = layout.members.filter { side(of: $0.number) == groups.count }.map(\.name) + others
        let sides = (groups.map { $0.map { "m\($0)" } } + [rest]).filter { !$0.isEmpty }
        let partition = sides.map { $0.joined(separator: ", ") }.joined(separator: " | ")
        return (sides.count > 1 ? ["network partition: \(partition)"] : [])
            + delays.sorted { $0.key < $1.key }.map { "slow network: messages from and to m\($0) take \($1) ms" }
    }
}
