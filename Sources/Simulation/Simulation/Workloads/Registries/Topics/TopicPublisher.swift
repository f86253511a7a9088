internal import Bytes
internal import Coordination
internal import Determinism
internal import MVCC

/// A client that publishes numbered messages. It sends the next ones only when it has a result.
struct TopicPublisher: RegistryUser {
    static let topics = (0..<2).map { number in
        guard let topic = Topic(Array("topic\(number)".utf8)) else { unreachable("it is a name of a topic") }
        return topic
    }

    private let index: Int
    /// Number of topics that it knows to exist.
    private var configured = 0
    private var published: UInt32 = 0

    init(index: Int) { self.index = index }

    var needsLease: Bool { false }
    var heldResources: [HeldResource] { [] }

    mutating func act(_ clientView: RegistryClientView, _ random: inout SplitMix64) -> RegistryClientAction? {
        guard configured == Self.topics.count else {
            // The second topic retains only a few messages.
            let retention = TopicRetention(messages: configured == 0 ? 0 : 10)
            return .request(.registry(.topic(.configure(Self.topics[configured], retention)), nil))
        }
        let messages = (0..<random.within(1...3)).map { _ in
            published += 1
            return TopicPayload(client: UInt32(index), number: published).bytes
        }
        return .request(.registry(.topic(.publish(random.pick(Self.topics), messages)), nil))
    }

    mutating func learn(_ outcome: Outcome?) {
        guard case .success(.registry(let result))? = outcome?.result, case .topic(.configured)? = result.result else {
            return
        }
        configured += 1
    }

    mutating func loseLease() {}
}
