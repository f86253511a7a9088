import Coordination
import MVCC
import Testing

@testable import Simulation

/// The checker must detect wrong messages of subscribers.
@Suite struct TopicCheckerTests {
    private static let topics = TopicPublisher.topics

    @Test("messages twice, in another order, left out, made up or changed are found")
    func delivered() {
        let checker = TopicChecker(Self.changes([(0, 1, 1), (1, 1, 2), (0, 2, 3)]))
        func had(_ messages: (topic: Int, offset: Int64, number: UInt32)..., gone: Int64? = nil) -> Invariant? {
            let start = gone.map { [TopicSubscriber.Event.gone(Self.topics[0], first: $0)] } ?? []
            return checker.check(
                start
                    + messages.map { message in
                        .delivered(
                            Self.topics[message.topic], offset: message.offset, revision: Int64(message.number) + 1,
                            TopicPayload(client: 0, number: message.number))
                    })?.invariant
        }
        #expect(had((0, 1, 1), (1, 1, 2), (0, 2, 3)) == nil)
        #expect(had((1, 1, 2), (0, 2, 3), gone: 2) == nil)
        #expect(had((0, 1, 1), (0, 1, 1)) == .b2)
        #expect(had((1, 1, 2), (0, 1, 1)) == .b1)
        #expect(had((0, 1, 1), (0, 2, 3)) == .b1)
        #expect(had((0, 1, 1), (1, 1, 2), (0, 2, 3), (0, 3, 4)) == .b4)
        #expect(had((0, 1, 2)) == .b4)
    }

    @Test("a sender's messages out of their order are found, and those that are there twice")
    func sent() {
        #expect(TopicChecker(Self.changes([(0, 1, 1), (1, 1, 2)])).checkSenders() == nil)
        #expect(TopicChecker(Self.changes([(0, 1, 2), (1, 1, 1)])).checkSenders()?.invariant == .b3)
        #expect(TopicChecker(Self.changes([(0, 1, 1), (1, 1, 1)])).checkSenders()?.invariant == .b2)
    }

    /// Messages of one client, each at its own revision.
    private static func changes(_ messages: [(topic: Int, offset: Int64, number: UInt32)]) -> [Int64: [Change]] {
        var changes: [Int64: [Change]] = [:]
        for (place, message) in messages.enumerated() {
            let revision = Int64(place) + 2
            let keyValue = KeyValue(
                key: topics[message.topic].key(of: message.offset),
                value: [9] + TopicPayload(client: 0, number: message.number).bytes, created: Revision(revision),
                modified: Revision(revision), version: 1, lease: .none)
            changes[revision] = [Change(kind: .put, current: keyValue, previous: nil)]
        }
        return changes
    }
}
