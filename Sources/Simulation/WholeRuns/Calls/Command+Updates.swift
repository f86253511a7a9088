internal import Coordination

extension TopicCommand {
    /// Whether this command makes the update. Below feature level 7 the command is a complete retention, which must
    /// have the limits that the update names.
    func makes(_ update: TopicUpdate, of topic: Topic) -> Bool {
        guard case .configure(topic, let whole) = self else { return self == .update(topic, update) }
        return zip(
            [update.messages, update.bytes, update.milliseconds], [whole.messages, whole.bytes, whole.milliseconds]
        )
        .allSatisfy { $0 ?? $1 == $1 }
    }
}

extension Command {
    /// Whether this command makes the update of a quota.
    func makes(_ update: QuotaUpdate) -> Bool {
        guard case .policy(.quota(let whole)) = self else { return self == .policy(.updateQuota(update)) }
        let named = [update.keys, update.bytes, update.writesPerSecond, update.watchers]
        return whole.subject == update.subject
            && zip(named, [whole.keys, whole.bytes, whole.writesPerSecond, whole.watchers]).allSatisfy {
                $0 ?? $1 == $1
            }
    }
}
