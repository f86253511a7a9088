/// Derives the order of transactions and finds contradictions in it.
extension ListAppendChecker {
    private typealias Edge = DependencyGraph.Edge

    /// Starts with the fewest kinds of edges, because a cycle with these kinds is also a cycle with more kinds.
    private static let levels: [Set<Dependency>] = [
        [.writeWrite], [.writeWrite, .writeRead], [.writeWrite, .writeRead, .readWrite], Set(Dependency.allCases),
    ]

    mutating func checkOrder() {
        let graph = graph()
        for level in Self.levels {
            let circles = graph.circles(of: level)
            for circle in circles.map(shortened) { report(Self.kind(of: circle), text(circle), circle.map(\.from)) }
            if !circles.isEmpty { return }
        }
        // If there are no cycles, the revisions in the responses must match the order.
        graph.forEachEdge { edge in
            guard let earlier = transactions[edge.from].revision, let later = transactions[edge.to].revision else {
                return
            }
            // The response to a read-only transaction may have the same revision as the write it read.
            let isReader = transactions[edge.to].appendings.isEmpty
            guard isReader ? earlier > later : earlier >= later else { return }
            report(.timeTravel, "\(text(edge)), but their revisions have the opposite order", [edge.from, edge.to])
        }
    }

    /// If a transaction in the cycle comes before one that had ended when it started, these two alone contradict real time.
    private func shortened(_ circle: [Edge]) -> [Edge] {
        let back = circle.first { edge in
            edge.kind != .realTime && transactions[edge.to].revision != nil
                && workloadEvents[edge.to].end < workloadEvents[edge.from].start
        }
        guard let back, circle.contains(where: { $0.kind == .realTime }) else { return circle }
        return [Edge(from: back.to, to: back.from, kind: .realTime), back]
    }

    private static func kind(of circle: [DependencyGraph.Edge]) -> Anomaly.Kind {
        let kinds = circle.map(\.kind)
        if kinds.contains(.realTime) { return .circleInTime }
        switch kinds.count(where: { $0 == .readWrite }) {
        case 0: return kinds.contains(.writeRead) ? .circularInformation : .dirtyWrite
        case 1: return .readSkew
        default: return .writeSkew
        }
    }

    // MARK: Descriptions

    private func text(_ circle: [DependencyGraph.Edge]) -> String {
        circle.map(text).joined(separator: "; ") + "; so each of them must have come before itself"
    }

    private func text(_ edge: DependencyGraph.Edge) -> String {
        func name(_ position: Int) -> String {
            "client \(workloadEvents[position].client) (at \(Seconds.text(workloadEvents[position].start, digits: 6)))"
        }
        let (first, second) = (name(edge.from), name(edge.to))
        guard let evidence = edge.evidence else { return "\(first) ended before \(second) began" }
        let (list, number) = (evidence.list, evidence.number)
        return switch edge.kind {
        case .writeWrite: "\(first) appended to \(list) just before \(second) appended \(number)"
        case .writeRead: "\(first) appended \(number) to \(list), which \(second) read"
        case .readWrite, .realTime: "\(first) read \(list) without \(number), which \(second) appended"
        }
    }

    // MARK: Dependencies

    private func graph() -> DependencyGraph {
        var graph = DependencyGraph(nodeCount: transactions.count)
        for (list, numbers) in lists.sorted(by: { $0.key < $1.key }) {
            for (number, next) in zip(numbers, numbers.dropFirst()) {
                guard let from = writers[number], let to = writers[next] else { continue }
                graph.add(Edge(from: from, to: to, kind: .writeWrite, evidence: .init(list: list, number: next)))
            }
        }
        for (position, transaction) in transactions.enumerated() where isCarriedOut(transaction) {
            for reading in transaction.readings { add(reading, position, to: &graph) }
        }
        addRealTime(to: &graph)
        return graph
    }

    private func add(_ reading: ListTransaction.Reading, _ position: Int, to graph: inout DependencyGraph) {
        if let last = reading.numbers.last, let writer = writers[last] {
            let evidence = ListTransaction.Appending(list: reading.list, number: last)
            graph.add(Edge(from: writer, to: position, kind: .writeRead, evidence: evidence))
        }
        guard let numbers = lists[reading.list], numbers.starts(with: reading.numbers),
            let next = numbers.dropFirst(reading.numbers.count).first, let writer = writers[next]
        else { return }
        let evidence = ListTransaction.Appending(list: reading.list, number: next)
        graph.add(Edge(from: position, to: writer, kind: .readWrite, evidence: evidence))
    }

    /// Adds edges from each transaction to those that started after its end, except where another transaction lies between them. Few edges remain,
    /// because each client runs one transaction at a time.
    private func addRealTime(to graph: inout DependencyGraph) {
        let order = transactions.indices.filter { isCarriedOut(transactions[$0]) }.sorted {
            workloadEvents[$0].start < workloadEvents[$1].start
        }
        // The end of a transaction with an unknown outcome is unknown.
        let ends = order.map { transactions[$0].revision == nil ? UInt64.max : workloadEvents[$0].end }
        var earliestEnds = ends
        for place in order.indices.dropLast().reversed() {
            earliestEnds[place] = min(ends[place], earliestEnds[place + 1])
        }
        for (place, end) in ends.enumerated() {
            let first = order.partitioningIndex { workloadEvents[$0].start > end }
            for later in order[first...].prefix(while: { workloadEvents[$0].start <= earliestEnds[first] }) {
                graph.add(Edge(from: order[place], to: later, kind: .realTime))
            }
        }
    }
}
