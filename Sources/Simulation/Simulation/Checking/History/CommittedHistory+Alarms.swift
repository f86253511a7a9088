internal import Coordination

/// S13: a member whose data differs stays out of service, whatever an operator does with its alarm.
extension CommittedHistory {
    /// Raises a CORRUPT alarm in a copy of the last state, and returns whether an operator can then clear it.
    package func canClearCorruptAlarm() -> Bool {
        var state = reference.state
        guard state.allows(.lastingCorruptAlarms), !state.isMigrating, !state.isApplying,
            let member = state.members.members.first?.id
        else { return false }
        func run(_ command: Command) {
            _ = state.apply(
                index: state.appliedIndex + 1, term: state.appliedTerm, stamp: state.time,
                payload: command.encode()[...])
        }
        func change(isRaised: Bool) {
            let command = Command.alarm(AlarmChange(Alarm(member: member, kind: .corrupt), isRaised: isRaised))
            run(state.auth.isEnabled ? .authorised(Principal(.root, at: state.auth.revision), command) : command)
        }
        // An alarm that the operator raised earlier must not hide the one that the cluster raises.
        if state.appliedIndex.isMultiple(of: 2) { change(isRaised: true) }
        let hashes = [member, member ^ 1, member ^ 2].map {
            CheckpointResult.Value(member: $0, hash: $0 == member ? 1 : 2)
        }
        run(.compareStates(CheckpointResult(index: state.appliedIndex, voters: 3, values: hashes)))
        change(isRaised: false)
        return !state.alarms.isCorrupt(member)
    }
}
