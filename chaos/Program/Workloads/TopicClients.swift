internal import Holdfast
internal import ChaosCore

/// Clients that publish messages, and clients that subscribe to them.
struct TopicClients {
    /// The number of messages after which a subscriber reconnects and continues from its position.
    private static let messagesMax = 300

    let context: WorkloadContext

    func run() async throws {
        let numbers = 1...max(2, context.options.clients)
        try await HoldfastClient.connected(to: context.endpoints) {
            try await $0.topic(TopicGenerator.topic).configure()
        }
        async let receiving: Void = context.each(numbers.filter(TopicGenerator.isSubscriber), receive)
        try await context.each(numbers.filter { !TopicGenerator.isSubscriber($0) }) { number, client in
            var count = 0
            try await context.takeTurns {
                count += 1
                await publish("c\(number)-\(count)", number, client)
            }
        }
        // Subscribers stop when they receive this message.
        try await HoldfastClient.connected(to: context.endpoints) { await publish(TopicGenerator.end, 0, $0) }
        try await receiving
    }

    /// - Parameter isRepeated: whether the message may already have been published.
    private func publish(
        _ message: String, _ number: Int, _ client: HoldfastClient, isRepeated: Bool = false
    ) async {
        let recorder = context.recorder
        let start = recorder.now
        do {
            let offset = try await client.topic(TopicGenerator.topic).publish(Value(message))
            recorder.note(number, since: start, .published(message, offset: offset))
        } catch {
            let kind: WorkloadEvent.Kind
            switch await recorder.fate(of: error, client) {
            case .applied: kind = .published(message, offset: nil)
            case .notApplied(let reason) where !isRepeated:
                kind = .rejected(key: TopicGenerator.topic, value: message, reason: reason)
            case .unknown where context.options.injectedBug == .ids:
                return await publish(message, number, client, isRepeated: true)
            case .notApplied(let reason), .unknown(let reason):
                kind = .writeUnknown(key: TopicGenerator.topic, value: message, reason: reason)
            }
            recorder.note(number, since: start, kind)
        }
    }

    private func receive(_ number: Int, _ client: HoldfastClient) async throws {
        let recorder = context.recorder
        var start = Topic.Start.oldest
        while true {
            let next = try await client.topic(TopicGenerator.topic).withMessages(from: start) { messages -> Int64? in
                var count = 0
                for try await message in messages {
                    let value = message.value.description
                    recorder.note(
                        number, since: recorder.now,
                        .reported(key: "\(message.offset)", value: value, revision: message.revision.number))
                    if value == TopicGenerator.end { return nil }
                    count += 1
                    if count == Self.messagesMax { return message.offset + 1 }
                }
                return nil
            }
            guard let next else { return }
            start = .offset(next)
        }
    }
}
