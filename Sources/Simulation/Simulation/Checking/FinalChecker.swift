internal import Coordination
internal import MVCC
internal import Raft
internal import Replica

/// Checks of a whole run, after its end.
struct FinalChecker: WorldPart {
    let world: World

    func check() {
        guard let reference = replayLog() else { return }
        world.counters[.stateComparisons] += reference.comparisons
        world.counters[.batches] += reference.batches
        checkStates(reference)
        for workload in world.workloads.all { workload.check(against: reference) }
    }

    /// Applies all committed entries to an empty state.
    private func replayLog() -> ReferenceState? {
        var reference = ReferenceState(resultsKept: world.options.replica.resultsKept)
        for index in 1...max(1, world.consensus.commits.lastIndex) where index <= world.consensus.commits.lastIndex {
            guard let term = world.consensus.commits.term(at: index),
                let entry = world.consensus.disks.entries.entry(index: index, term: term)
            else {
                violate(.s9, "entry \(index) is committed, but no member wrote it")
                return nil
            }
            do throws(ReferenceState.Failure) {
                try reference.apply(index: index, entry) { committed, reference in
                    for workload in world.workloads.all { workload.replay(committed, reference) }
                }
            } catch {
                violate(.s14, "entry \(index) is committed and cannot be applied: \(error)")
                return nil
            }
        }
        return reference
    }

    /// S12, S13: each member that has applied all entries must have exactly the expected state, byte for byte, however it got there.
    private func checkStates(_ reference: ReferenceState) {
        let expected = ReferenceState.snapshot(of: reference.state)
        for member in members {
            guard let process = member.process,
                process.replica.state.appliedIndex == reference.state.appliedIndex
            else { continue }
            if ReferenceState.snapshot(of: process.replica.state) != expected {
                violate(.s12, "m\(member.index + 1) has another state than the entries make")
            }
        }
    }
}
