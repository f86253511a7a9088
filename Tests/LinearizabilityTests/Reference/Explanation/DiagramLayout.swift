/// The layout of an explanation's diagram: one row per client, time from left to right.
///
/// The columns show only the order of events, not their distance in time. Each call, response and placement has its own column, as far from the
/// previous one as the texts need.
struct DiagramLayout {
    enum Event {
        case call(Int)
        case response(Int)
        /// A position in the order.
        case placement(Int)
    }

    let explanation: Explanation
    /// The first position in the order that is shown.
    let firstPlace: Int
    /// The operations that are shown, sorted by the time of their call.
    let shown: [Int]
    /// The clients of these operations, ascending.
    let clients: [UInt64]
    private(set) var callX: [Int: Int] = [:]
    private(set) var responseX: [Int: Int] = [:]
    private(set) var placementX: [Int: Int] = [:]
    private(set) var right = Self.left

    static let left = 110
    private static let gap = 12

    init(_ explanation: Explanation, placementsMax: Int) {
        self.explanation = explanation
        firstPlace = max(0, explanation.order.count - placementsMax)
        let placed = explanation.order[firstPlace...].map(\.operation)
        shown = (placed + [explanation.blocked] + explanation.alternatives).sorted()
        clients = Set(shown.map { explanation.operations[$0].client }).sorted()
        layOut(events())
    }

    /// Returns calls and responses sorted by time, and each placement as early as calls and order allow.
    private func events() -> [Event] {
        var moments: [(moment: UInt64, isResponse: Bool, operation: Int)] = []
        for operation in shown {
            let entry = explanation.operations[operation]
            moments.append((entry.call, false, operation))
            if let moment = entry.completedAt { moments.append((moment, true, operation)) }
        }
        moments.sort { a, b in
            if a.moment != b.moment { return a.moment < b.moment }
            return a.isResponse != b.isResponse ? b.isResponse : a.operation < b.operation
        }
        var events: [Event] = []
        var called: Set<Int> = []
        var place = firstPlace
        for (_, isResponse, operation) in moments {
            events.append(isResponse ? .response(operation) : .call(operation))
            guard !isResponse else { continue }
            called.insert(operation)
            while place < explanation.order.count, called.contains(explanation.order[place].operation) {
                events.append(.placement(place))
                place += 1
            }
        }
        return events
    }

    private mutating func layOut(_ events: [Event]) {
        // The end of the text in each row, and in the row of states.
        var laneEnd: [UInt64: Int] = [:]
        var statesEnd = Self.left + SVGDocument.width(of: initialText)
        var x = Self.left
        for event in events {
            x += Self.gap
            switch event {
            case .call(let operation):
                let entry = explanation.operations[operation]
                x = max(x, (laneEnd[entry.client] ?? 0) + Self.gap)
                callX[operation] = x
                laneEnd[entry.client] = x + SVGDocument.width(of: entry.text)
            case .response(let operation):
                x = max(x, (callX[operation] ?? x) + 2 * Self.gap)
                responseX[operation] = x
            case .placement(let place):
                x = max(x, statesEnd + Self.gap)
                placementX[place] = x
                statesEnd = x + SVGDocument.width(of: explanation.order[place].stateAfter)
            }
        }
        right = max(x, laneEnd.values.max() ?? x, statesEnd) + 3 * Self.gap
    }

    /// The initial text in the row of states.
    var initialText: String {
        firstPlace == 0 ? explanation.initialState : explanation.order[firstPlace - 1].stateAfter
    }
}
