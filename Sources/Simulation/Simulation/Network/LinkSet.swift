public import Determinism

/// A set of directed links: where a fault applies.
public struct LinkSet: Hashable, Sendable {
    /// The receivers of each sender, indexed by the sender's position.
    @usableFromInline var targets: [NodeSet] = []

    public init() {}

    @inlinable
    public func contains(from sender: NetworkNode, to receiver: NetworkNode) -> Bool {
        sender.position < targets.count && targets[sender.position].contains(receiver)
    }

    public var isEmpty: Bool { targets.allSatisfy(\.isEmpty) }

    /// The links, sorted by sender and then by receiver.
    public var links: [(from: NetworkNode, to: NetworkNode)] {
        targets.indices.flatMap { sender in targets[sender].nodes.map { (NetworkNode(sender), $0) } }
    }

    public mutating func insert(from sender: NetworkNode, to receivers: NodeSet) {
        while targets.count <= sender.position { targets.append([]) }
        targets[sender.position].formUnion(receivers.subtracting(NodeSet([sender])))
    }

    public func union(_ other: LinkSet) -> LinkSet {
        var both = self
        for sender in other.targets.indices { both.insert(from: NetworkNode(sender), to: other.targets[sender]) }
        return both
    }
}

// Network partitions that find bugs. Each function returns the links to cut.
extension LinkSet {
    /// Cuts the direction from the senders to the receivers only.
    public static func oneWay(from senders: NodeSet, to receivers: NodeSet) -> LinkSet {
        var set = LinkSet()
        for sender in senders.nodes { set.insert(from: sender, to: receivers) }
        return set
    }

    public static func between(_ side: NodeSet, and other: NodeSet) -> LinkSet {
        oneWay(from: side, to: other).union(oneWay(from: other, to: side))
    }

    /// All links among the nodes.
    public static func among(_ nodes: NodeSet) -> LinkSet { oneWay(from: nodes, to: nodes) }

    /// All links between one node and the others.
    public static func isolating(_ node: NetworkNode, among nodes: NodeSet) -> LinkSet {
        between(NodeSet([node]), and: nodes)
    }

    /// Two halves that both reach the node in the middle of the order, but not each other.
    public static func bridge(_ order: [NetworkNode]) -> LinkSet {
        let middle = order.count / 2
        return between(NodeSet(order[..<middle]), and: NodeSet(order[min(middle + 1, order.count)...]))
    }

    /// Each node receives from a different majority, itself included: its nearest neighbours in a ring. Three nodes have no such ring in both
    /// directions, so each is received only by the next one.
    public static func ringOfMajorities(_ order: [NetworkNode]) -> LinkSet {
        let count = order.count
        let reach = (count / 2 + 1) / 2
        return cutting(order) { distance in
            count <= 3 ? distance == 1 : distance <= reach || distance >= count - reach
        }
    }

    /// Each node reaches only its neighbours in the order.
    public static func chain(_ order: [NetworkNode]) -> LinkSet {
        var set = LinkSet()
        for (position, node) in order.enumerated() {
            set.insert(from: node, to: NodeSet(order[..<max(0, position - 1)]))
            set.insert(from: node, to: NodeSet(order[min(position + 2, order.count)...]))
        }
        return set
    }

    /// All nodes reach only the centre.
    public static func star(around centre: NetworkNode, among nodes: NodeSet) -> LinkSet {
        among(nodes.subtracting(NodeSet([centre])))
    }

    /// Separates a random half of the nodes, rounded up or down, from the others.
    public static func randomHalves(of nodes: NodeSet, using random: inout SplitMix64) -> LinkSet {
        let order = random.shuffled(nodes.nodes)
        let half = (order.count + random.draw(below: 2)) / 2
        return between(NodeSet(order[..<half]), and: NodeSet(order[half...]))
    }

    /// Cuts all links except those over the distances to keep, counted forwards around the ring.
    private static func cutting(_ order: [NetworkNode], keeping isKept: (Int) -> Bool) -> LinkSet {
        var set = LinkSet()
        for (position, sender) in order.enumerated() {
            let cut = (1..<max(1, order.count)).filter { !isKept($0) }
            set.insert(from: sender, to: NodeSet(cut.map { order[(position + $0) % order.count] }))
        }
        return set
    }
}
