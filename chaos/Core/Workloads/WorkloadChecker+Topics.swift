/// Checks that a topic has the same order of messages for all subscribers.
extension WorkloadChecker {
    mutating func checkTopic() {
        let messages = versions.map { (revision: $0.revision, value: TopicGenerator.message($0.value)) }
        checkPublishers(Dictionary(grouping: messages.indices) { messages[$0].value })
        let subscribers = (1...max(2, history.options.clients)).filter(TopicGenerator.isSubscriber)
        for client in subscribers { checkSubscriber(client, messages) }
    }

    /// Checks that every acknowledged message exists once, at the offset in its response, and that rejected messages do not exist.
    private mutating func checkPublishers(_ places: [String: [Int]]) {
        // The first offset can be any number. Each following one is higher by 1.
        var first: Int64?
        for event in history.workloadEvents {
            let value: String
            switch event.kind {
            case .published(let published, _): value = published
            case .rejected(_, let rejected, _): value = rejected
            case .writeUnknown(_, let lost, _): value = lost
            default: continue
            }
            let found = places[value] ?? []
            guard found.count <= 1 else {
                report(.duplicatedWrite, "\(value) is in the topic \(found.count) times", [event])
                continue
            }
            switch event.kind {
            case .published(_, let offset):
                guard let place = found.first else {
                    report(.lostWrite, "\(value) is not in the topic", [event])
                    continue
                }
                guard let offset else { continue }
                let begin = first ?? offset - Int64(place)
                first = begin
                if offset != begin + Int64(place) {
                    report(.lostWrite, "\(value) has offset \(begin + Int64(place)) in the topic", [event])
                }
            case .rejected where !found.isEmpty: report(.appliedFailure, "\(value) is in the topic", [event])
            default: break
            }
        }
    }

    /// Checks that each subscriber received every message in order, with consecutive offsets.
    private mutating func checkSubscriber(_ client: Int, _ messages: [(revision: Int64, value: String)]) {
        let deliveries = history.workloadEvents.filter {
            if case .reported = $0.kind { $0.client == client } else { false }
        }
        var earlier: Int64?
        for place in 0..<max(deliveries.count, messages.count) {
            guard place < deliveries.count, place < messages.count,
                case .reported(let key, let value, let revision) = deliveries[place].kind, let offset = Int64(key),
                offset == (earlier ?? offset - 1) + 1, (revision, value) == messages[place]
            else {
                let due = place < messages.count ? messages[place].value : "nothing more"
                report(
                    .skippedChange, "client \(client) should have received \(due) next",
                    Array(deliveries[min(max(0, place - 1), deliveries.count)..<min(deliveries.count, place + 1)]))
                return
            }
            earlier = offset
        }
    }
}
