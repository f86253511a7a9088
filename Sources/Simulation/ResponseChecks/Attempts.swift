internal import ClientCore
internal import Coordination
internal import Simulation

/// Checks K5 for each attempt of a write. Our client's retry would hide a false *not applied*, but other clients would
/// rely on it.
struct Attempts {
    /// One attempt of a write with a request ID.
    final class Attempt {
        /// The cluster's latest moment when the attempt was sent.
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

    /// Returns the first violation. Call this at the end of the run, because an attempt could be applied at any later
    /// time.
    func finding() -> String? {
        for (write, history) in writes {
            guard let all = attempts[write], all.contains(where: \.isSaidNotApplied),
                let execution = history.requests[write.id, of: write.user], execution.outcome.hasEffect
            else { continue }
            let possible = all.filter { !$0.isSaidNotApplied }
            if !possible.contains(where: { $0.moment < execution.moment }) {
                return "request \(write.id) is applied, and each attempt before that has ended as not applied"
            }
            // Attempts that got a stored result were in the log too, and each of them could have been the one that was
            // executed.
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
