internal import Raft

/// A breadth-first search that visits every state of a scope once, nearest first. So the first violation has the shortest path.
final class Search {
    enum End {
        case complete
        /// The search reached the limit of states, or the caller stopped it.
        case stopped
        case violated(Violation, path: [Action])
    }

    private struct Origin {
        var parent: UInt32
        var action: Action
    }

    private(set) var table: StateTable
    private var worlds = Interner<World>()
    private var origins: [Origin] = []
    private(set) var transitions = 0
    /// Number of actions from the initial state to the furthest one.
    private(set) var depth = 0
    /// The state that the search expands, and the action that it tries, if one is chosen.
    private var state: UInt32 = 0
    private var action: Action?

    var states: Int { worlds.count }

    init(_ scope: Scope) { table = StateTable(scope) }

    /// Calls `report` with the path before the core runs a new step. If that step ends the process, the path leads to it.
    func announce(_ report: @escaping (_ path: [Action], StateTable) -> Void) {
        table.willRun = { [unowned self] action, table in
            report(path(to: state) + [self.action ?? action], table)
        }
    }

    /// Calls `isWanted` periodically with the number of expanded states; false stops the search.
    func run(isWanted: (Int) -> Bool) -> End {
        do {
            let initial = try Position.initial(&table)
            _ = worlds.intern(initial)
        } catch {
            return .violated(error, path: [])
        }
        origins.append(Origin(parent: 0, action: Action(.timeOut, 0)))
        var next: UInt32 = 0
        var isLast = 0
        while Int(next) < worlds.count {
            if Int(next) == isLast {
                isLast = worlds.count
                depth += 1
            }
            if next % 4096 == 0, !isWanted(Int(next)) { return .stopped }
            if worlds.count > table.scope.statesMax { return .stopped }
            if let end = expand(next) { return end }
            next += 1
        }
        depth -= 1
        return .complete
    }

    /// The actions that lead to a state.
    func path(to state: UInt32) -> [Action] {
        var actions: [Action] = []
        var state = state
        while state != 0 {
            actions.append(origins[Int(state)].action)
            state = origins[Int(state)].parent
        }
        return actions.reversed()
    }

    private func expand(_ state: UInt32) -> End? {
        self.state = state
        let world = worlds[state]
        // Nothing can happen before a member campaigns, and until then the voters differ only in their IDs. So only the first one starts.
        let slots = state == 0 ? 0..<1 : table.members.indices
        for slot in slots {
            action = nil
            for move in table.moves(of: world[seat: slot], slot)
            where ActionRunner.allows(move.action, world, table) {
                if let end = take(move.action, from: world, step: move.step) { return end }
            }
            if let end = takeTimeOuts(of: slot, from: world) { return end }
        }
        return nil
    }

    private func takeTimeOuts(of slot: Int, from world: World) -> End? {
        let facts = table.facts[Int(table.seats[world[seat: slot]].machine)]
        guard facts.role == .leader || facts.term.number < UInt64(table.scope.termsMax) else { return nil }
        if let end = take(Action(.timeOut, slot), from: world) { return end }
        guard table.scope.votes == .atOnce, facts.role != .leader else { return nil }
        for voters in 0..<UInt32(1) << UInt32(table.members.count) where voters & (1 << UInt32(slot)) == 0 {
            if let end = take(Action(.elect, slot, voters), from: world) { return end }
        }
        return nil
    }

    private func take(_ action: Action, from world: World, step: UInt32? = nil) -> End? {
        self.action = action
        do throws(Violation) {
            var runner = ActionRunner(world, table)
            guard try runner.perform(action, step: step, &table) else { return nil }
            transitions += 1
            let (_, isNew) = worlds.intern(runner.position.world(&table))
            if isNew { origins.append(Origin(parent: state, action: action)) }
            return nil
        } catch {
            return .violated(error, path: path(to: state) + [action])
        }
    }
}
