internal import ClientCore
internal import Coordination
internal import Simulation

/// K5 for each attempt. A retry of our client hides a false *not applied*, which another client would believe.
struct Attempts {
    /// One attempt of a write with a request ID.
    final class Attempt {
        /// The latest moment when it was sent.
        let moment: Int
        var isSaidNotApplied = false

        init(at moment: Int) { self.moment = moment }
    }

    /// A request ID in one cluster.
    private struct Write: Hashable {
        let id: String
        let user: String
        let history: ObjectIdentifier
    }

    private var attempts: [Write: [Attempt]] = [:]
    /// In the order of their first attempts.
    private var writes: [(write: Write, history: CommittedHistory)] = []

    mutating func begin(_ id: String, of user: String, in history: CommittedHistory) -> Attempt {
        let (write, attempt) = (Write(id: id, user: user, history: ObjectIdentifier(history)), Attempt(at: history.now))
        if attempts[write] == nil { writes.append((write, history)) }
        attempts[write, default: []].append(attempt)
        return attempt
    }

    /// Call this at the end, because an attempt could be applied at any later time.
    func finding() -> String? {
        for (write, history) in writes {
            guard let all = attempts[write], all.contains(where: \.isSaidNotApplied),
                let execution = history.requests[write.id, of: write.user], execution.outcome.hasEffect
            else { continue }
            let possible = all.filter { !$0.isSaidNotApplied }
            if !possible.contains(where: { $0.moment < execution.moment }) {
                return "request \(write.id) is applied, and each attempt before that has ended as not applied"
            }
            // An attempt that meets the result of another one was in the log too, and could have been the first.
            let repeats = history.moments[execution.moment...].count {
                $0.outcome?.replay != Outcome.Replay.none && $0.conditions.operation?.description == write.id
            }
            if 1 + repeats > possible.count {
                return "request \(write.id) is in the log \(1 + repeats) times; "
                    + "\(all.count - possible.count) of its \(all.count) attempts have ended as not applied"
            }
        }
        return nil
    }
}
