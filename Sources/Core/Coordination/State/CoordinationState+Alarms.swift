extension CoordinationState {
    mutating func apply(_ change: AlarmChange, at place: Place, about payload: ArraySlice<UInt8>) -> ApplyProgress {
        let hasChanged = alarms.apply(change)
        return finish(
            .success(.alarm(hasChanged || change.isRaised ? change.alarm : nil)), at: place, about: payload)
    }
}
