/// Why a history is not linearizable: the longest valid order of some of its operations, and the operation that blocks it.
struct Explanation: Hashable, Sendable {
    /// A description of an operation.
    struct Entry: Hashable, Sendable {
        var id: UInt64
        var client: UInt64
        var call: UInt64
        /// `nil` if the outcome is unknown.
        var completedAt: UInt64?
        var text: String
    }

    /// An operation in the order.
    struct Placement: Hashable, Sendable {
        /// An index into `operations`.
        var operation: Int
        var stateAfter: String
    }

    /// The part of the object that the operations use, such as a key.
    var part: String
    /// All operations of the part that the search examined, sorted by the time of their call.
    var operations: [Entry]
    var initialState: String
    var order: [Placement]
    /// The index in `operations` of the blocking operation: its client received the response before any further operation could be placed.
    var blocked: Int

    /// The number of operations with a response. A valid order must contain all of them.
    var results: Int { operations.count { $0.completedAt != nil } }

    /// How many of those the order contains.
    var responsesExplained: Int { order.count { operations[$0.operation].completedAt != nil } }

    /// The last state of the order. In this state, no possible next operation gives the response that its client received.
    var finalState: String { order.last?.stateAfter ?? initialState }

    /// Other operations that were called before the blocking one's response and are not in the order.
    var alternatives: [Int] {
        let placed = Set(order.map(\.operation))
        let deadline = operations[blocked].completedAt ?? .max
        return operations.indices.filter { $0 != blocked && operations[$0].call <= deadline && !placed.contains($0) }
    }
    init<M: SequentialModel>(_ search: Search<M>) {
        let (model, all) = (search.model, search.operations)
        let byCall = all.indices.sorted { (all[$0].call, $0) < (all[$1].call, $1) }
        var rank = Array(repeating: 0, count: all.count)
        for (place, operation) in byCall.enumerated() { rank[operation] = place }
        part = all.first.map { model.describe(model.part(of: $0.input)) } ?? ""
        operations = byCall.map { position in
            let operation = all[position]
            return Entry(
                id: operation.id, client: operation.client, call: operation.call, completedAt: operation.completedAt,
                text: model.describe(operation.input, operation.output))
        }
        initialState = model.describe(model.initialState, after: [])
        blocked = rank[Int(search.best.blocked)]

        var state = model.initialState
        let placed = search.best.order.map { all[Int($0)] }
        order = search.best.order.enumerated().map { place, position in
            state = model.step(state, placed[place].input, placed[place].output) ?? state
            return Placement(operation: rank[Int(position)], stateAfter: model.describe(state, after: placed[...place]))
        }
    }
}

extension Explanation {
    /// Describes the explanation as text. If the order is long, only its last `placementsMax` operations are shown.
    func text(placementsMax: Int = 40) -> String {
        var lines = [
            "\(part): not linearizable. \(responsesExplained) of \(results) answers can be explained, by this order:"
        ]
        let hidden = max(0, order.count - placementsMax)
        if hidden > 0 { lines.append("    … \(hidden) before these") }
        for (place, placement) in order.enumerated().dropFirst(hidden) {
            lines.append("\(Self.padded(place + 1))  \(line(placement.operation))  ⇒ \(placement.stateAfter)")
        }
        if order.isEmpty { lines.append("    (nothing)") }
        lines.append("Then the state is \(finalState), in which this cannot have been answered:")
        lines.append("     ✗  \(line(blocked))")
        let others = alternatives
        if others.isEmpty {
            lines.append("Nothing else had been called before its answer.")
        } else {
            lines.append("Nor does it help to place another first that had been called before its answer:")
            lines += others.map { "     -  \(line($0))" }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private func line(_ operation: Int) -> String {
        let entry = operations[operation]
        let end = entry.completedAt.map { "\($0)]" } ?? "?)"
        return "#\(entry.id) client \(entry.client) [\(entry.call), \(end) \(entry.text)"
    }

    private static func padded(_ number: Int) -> String {
        let digits = "\(number)"
        return String(repeating: " ", count: max(0, 6 - digits.utf8.count)) + digits
    }
}
