public import Determinism

/// The plan of a swizzle-clog: a random half of the nodes is clogged one by one, and released one by one in another order.
///
/// According to its developers, this is FoundationDB's best method to find bugs.
public struct Swizzle: Hashable, Sendable {
    public struct Clog: Hashable, Sendable {
        public var node: NetworkNode
        public var begin: Instant
        public var end: Instant

        /// The layer to add at `begin`. It may be removed at any time after `end`.
        public func layer(among nodes: NodeSet) -> NetworkLayer {
            NetworkLayer(.clogs(until: end), on: .isolating(node, among: nodes))
        }
    }

    /// Sorted by their start.
    public var clogs: [Clog]

    /// Clogs begin in the first half of the time and end in the second. They affect half of the nodes, rounded down, but at least one.
    public init(of nodes: NodeSet, from start: Instant, lasting nanoseconds: Int, using random: inout SplitMix64) {
        let half = max(1, nanoseconds / 2)
        let victims = random.shuffled(nodes.nodes).prefix(max(1, nodes.count / 2))
        clogs = victims.map { node in
            let begin = start.nanoseconds + UInt64(random.draw(below: half))
            let end = start.nanoseconds + UInt64(half + random.draw(below: half))
            return Clog(node: node, begin: Instant(nanoseconds: begin), end: Instant(nanoseconds: end))
        }
        clogs.sort { ($0.begin, $0.node) < ($1.begin, $1.node) }
    }
}
