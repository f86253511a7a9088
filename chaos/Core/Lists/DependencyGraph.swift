/// A graph of transactions, numbered from 0, with an edge from each one to those that must come after it. Finds cycles.
struct DependencyGraph {
    struct Edge: Hashable {
        var from: Int
        var to: Int
        var kind: Dependency
        /// The appended number that proves the dependency; nil for real time.
        var evidence: ListTransaction.Appending?
    }

    /// The maximum number of nodes per component from which a shortest cycle is searched. More would take long and rarely find a shorter one.
    private static let startsMax = 200

    private var edges: [[Edge]]

    init(nodeCount: Int) { edges = [[Edge]](repeating: [], count: nodeCount) }

    /// Adds an edge. Ignores edges from a node to itself.
    mutating func add(_ edge: Edge) {
        guard edge.from != edge.to else { return }
        edges[edge.from].append(edge)
    }

    func forEachEdge(_ body: (Edge) -> Void) {
        for list in edges { list.forEach(body) }
    }

    /// Returns a short cycle of each strongly connected component, using only edges of these kinds.
    func circles(of kinds: Set<Dependency>) -> [[Edge]] {
        let knots = knots(of: kinds)
        var members: [Int: [Int]] = [:]
        for (node, knot) in knots.enumerated() { members[knot, default: []].append(node) }
        return members.values.filter { $0.count > 1 }.sorted { $0[0] < $1[0] }.compactMap { nodes in
            nodes.prefix(Self.startsMax).compactMap { circle(through: $0, kinds, knots) }.min { $0.count < $1.count }
        }
    }

    /// Returns the shortest path from a node back to itself within its component.
    private func circle(through start: Int, _ kinds: Set<Dependency>, _ knots: [Int]) -> [Edge]? {
        var arrivals: [Int: Edge] = [:]
        var queue = [start]
        var position = 0
        while position < queue.count {
            let node = queue[position]
            position += 1
            for edge in edges[node] where kinds.contains(edge.kind) && knots[edge.to] == knots[start] {
                guard arrivals[edge.to] == nil else { continue }
                arrivals[edge.to] = edge
                guard edge.to != start else { return Self.way(to: start, arrivals) }
                queue.append(edge.to)
            }
        }
        return nil
    }

    private static func way(to start: Int, _ arrivals: [Int: Edge]) -> [Edge] {
        var way: [Edge] = []
        var node = start
        while let edge = arrivals[node], way.isEmpty || node != start {
            if let last = way.last, last.kind == .realTime, edge.kind == .realTime {
                way[way.count - 1].from = edge.from
            } else {
                way.append(edge)
            }
            node = edge.from
        }
        return way.reversed()
    }

    /// Returns the component number of each node. Tarjan's algorithm with an explicit stack, because recursion would overflow the stack for a long
    /// history.
    private func knots(of kinds: Set<Dependency>) -> [Int] {
        var knots = [Int](repeating: -1, count: edges.count)
        var order = [Int](repeating: -1, count: edges.count)
        var lowest = order
        var open: [Int] = []
        var (visited, knotCount) = (0, 0)
        for root in edges.indices where order[root] < 0 {
            var path = [(node: root, next: 0)]
            while let (node, next) = path.last {
                if next == 0 {
                    (order[node], lowest[node]) = (visited, visited)
                    visited += 1
                    open.append(node)
                }
                if next < edges[node].count {
                    path[path.count - 1].next += 1
                    let edge = edges[node][next]
                    guard kinds.contains(edge.kind) else { continue }
                    if order[edge.to] < 0 {
                        path.append((edge.to, 0))
                    } else if knots[edge.to] < 0 {
                        lowest[node] = min(lowest[node], order[edge.to])
                    }
                    continue
                }
                path.removeLast()
                if let parent = path.last?.node { lowest[parent] = min(lowest[parent], lowest[node]) }
                guard lowest[node] == order[node] else { continue }
                while let member = open.popLast() {
                    knots[member] = knotCount
                    if member == node { break }
                }
                knotCount += 1
            }
        }
        return knots
    }
}
