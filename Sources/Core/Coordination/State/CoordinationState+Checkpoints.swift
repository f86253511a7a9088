internal import Bytes

extension CoordinationState {
    /// Raises the alarm CORRUPT for members that differ from the majority.
    mutating func compare(
        _ result: CheckpointResult, at place: Place, about payload: ArraySlice<UInt8>
    ) -> ApplyProgress {
        for member in result.corrupt where !members.isRemoved(member) {
            let alarm = Alarm(member: member, kind: .corrupt)
            // Replace an operator's alarm, because that one could be cleared.
            if allows(.lastingCorruptAlarms) { _ = alarms.apply(AlarmChange(alarm, isRaised: false)) }
            _ = alarms.apply(AlarmChange(alarm, isRaised: true, isOwn: true))
        }
        return finish(.compareStates(result), at: place, about: payload)
    }
}
