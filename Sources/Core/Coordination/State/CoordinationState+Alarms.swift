extension CoordinationState {
    mutating func apply(_ change: AlarmChange, at place: Place, about payload: ArraySlice<UInt8>) -> ApplyProgress {
        if allows(.lastingCorruptAlarms), let rejection = alarms.rejection(of: change) {
            return finish(.rejected(rejection), at: place, about: payload)
        }
        let hasChanged = alarms.apply(change)
        return finish(
            .success(.alarm(hasChanged || change.isRaised ? change.alarm : nil)), at: place, about: payload)
    }
}
