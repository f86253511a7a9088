/// Search and replay of a scope.
extension Scope {
    /// Visits every state that the scope allows. The same scope gives the same report in every process.
    public func search(_ options: SearchOptions = SearchOptions()) -> Report {
        guard fault == nil else {
            return Report(
                scope: name, conclusion: .unfinished, states: 0, transitions: 0, depth: 0, machines: 0, packets: 0,
                coreSteps: 0)
        }
        let search = Search(self)
        if let announce = options.beforeCoreStep {
            search.announce { path, table in announce(Replay.script(of: path, in: table)) }
        }
        var reported = 0
        let end = search.run { done in
            if let report = options.report, search.states / options.progressStates > reported {
                reported = search.states / options.progressStates
                report(
                    "\(name): \(search.states) states, \(search.states - done) of them new, depth \(search.depth)"
                )
            }
            return options.isWanted()
        }
        return report(search, end)
    }

    /// Runs a script, describes each action with `report`, and returns the violation at its end, if there is one.
    public func replay(_ script: String, report: (String) -> Void) -> Violation? {
        do throws(Violation) {
            var replay = try Replay(self)
            var reported = 0
            for word in script.split(separator: " ") {
                guard replay.take(String(word)) else {
                    report("\(word): nothing that can happen here")
                    return nil
                }
                for line in replay.lines[reported...] { report(line) }
                reported = replay.lines.count
                if let violation = replay.violation { return violation }
            }
            return nil
        } catch {
            return error
        }
    }

    private func report(_ search: Search, _ end: Search.End) -> Report {
        let conclusion: Report.Conclusion =
            switch end {
            case .complete: .holds
            case .stopped: .unfinished
            case .violated(let violation, let path): story(search.table, violation, path)
            }
        return Report(
            scope: name, conclusion: conclusion, states: search.states, transitions: search.transitions,
            depth: search.depth, machines: search.table.machines.count, packets: search.table.packets.count,
            coreSteps: search.table.steps.count)
    }

    private func story(
        _ table: StateTable, _ violation: Violation, _ path: [Action]
    ) -> Report.Conclusion {
        let script = Replay.script(of: path, in: table)
        var story: [String] = []
        _ = replay(script) { story.append($0) }
        return .violated(violation, script: script, story: story)
    }
}

/// Progress reports and cancellation of a search.
public struct SearchOptions {
    /// Called periodically with a line of progress.
    public var report: ((String) -> Void)?
    /// Number of states between two progress reports.
    public var progressStates = 1_000_000
    /// Called with a script before the core runs a step for the first time. If a failed invariant of the core then ends the process,
    /// the last script is the path to it. Makes the search slower.
    public var beforeCoreStep: ((String) -> Void)?
    /// Called periodically; false stops the search.
    public var isWanted: () -> Bool = { true }

    public init() {}
}

/// The result of a search.
public struct Report: Hashable, Sendable, CustomStringConvertible {
    public enum Conclusion: Hashable, Sendable {
        /// The search visited every state of the scope, and every invariant holds in each.
        case holds
        /// The search reached the limit of states, or the caller stopped it. No violation in the visited states.
        case unfinished
        /// The shortest path to a violation, as a script for ``Scope/replay(_:report:)`` and as a description.
        case violated(Violation, script: String, story: [String])
    }

    public var scope: String
    public var conclusion: Conclusion
    /// Distinct states of the whole cluster, including messages in flight and the safety history.
    public var states: Int
    public var transitions: Int
    /// Number of actions from the initial state to the furthest visited state.
    public var depth: Int
    /// Distinct states of a member, including its disk.
    public var machines: Int
    /// Distinct messages.
    public var packets: Int
    /// Number of times that the real core ran. The search reuses these results.
    public var coreSteps: Int

    public var description: String {
        let end =
            switch conclusion {
            case .holds: "complete, no violation"
            case .unfinished: "unfinished, no violation so far"
            case .violated(let violation, let script, _): "\(violation)\n  replay: \(script)"
            }
        return "\(scope): \(states) states, \(transitions) transitions, depth \(depth), \(machines) member states, "
            + "\(packets) messages, \(coreSteps) steps of the core: \(end)"
    }
}
