/// Checks whether a history is linearizable: whether its operations can take effect one after the other, each between its call and its return.
///
/// It uses only what clients observed. The search is exponential in the number of overlapping operations, so it has a step limit.
struct LinearizabilityChecker<M: SequentialModel>: Sendable {
    var model: M
    /// The maximum number of model steps per part. Steps are counted instead of time, so that a history has the same result on every machine. This
    /// also limits memory, to about 30 bytes and the size of a state per step.
    var stepsMax: Int

    init(model: M, stepsMax: Int = 5_000_000) {
        self.model = model
        self.stepsMax = stepsMax
    }

    /// Checks the operations, which can be in any order. If several parts are not linearizable, the one that fails after the fewest steps is
    /// reported.
    ///
    /// Searches all parts with a small step limit first, because a part that fails early makes the rest of the search unnecessary.
    func check(_ operations: [ClientOperation<M.Input, M.Output>]) -> CheckResult {
        var undecided = parts(of: operations).map(model.prepare)
        var budget = min(stepsMax, 1 << 14)
        while true {
            var harder: [[ClientOperation<M.Input, M.Output>]] = []
            for part in undecided {
                var search = Search(model, part)
                switch search.run(stepsMax: budget) {
                case .found: continue
                case .overBudget: harder.append(part)
                case .exhausted: return .violated(Explanation(search))
                }
            }
            if harder.isEmpty { return .linearizable }
            if budget == stepsMax { return .unknown }
            undecided = harder
            budget = stepsMax / 8 < budget ? stepsMax : 8 * budget
        }
    }
    func parts(of operations: [ClientOperation<M.Input, M.Output>]) -> [[ClientOperation<M.Input, M.Output>]] {
        var parts: [[ClientOperation<M.Input, M.Output>]] = []
        var numbers: [M.Part: Int] = [:]
        for operation in operations {
            let part = model.part(of: operation.input)
            if let number = numbers[part] {
                parts[number].append(operation)
            } else {
                numbers[part] = parts.count
                parts.append([operation])
            }
        }
        return parts
    }
}

/// The result of checking a history.
enum CheckResult: Hashable, Sendable {
    /// An order exists that explains every response.
    case linearizable
    /// No such order exists.
    case violated(Explanation)
    /// The search of at least one part reached its step limit. This is not a pass: count and report it.
    case unknown
}
