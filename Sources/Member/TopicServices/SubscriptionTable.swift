internal import Coordination
internal import MVCC
internal import Replica

/// The subscriptions of this member's clients. Finds those with new messages.
///
///     reading ── has received everything ──► waiting ── a topic has changed ──► woken ──► reading
///
/// A turn checks the registry keys that it has changed, not all subscriptions. Each subscription reads on its own, as fast as its client does.
struct SubscriptionTable {
    /// How many subscribers are woken in one turn. The others follow in the next.
    private static let wokenPerTurnMax = 1_024
    /// How many revisions are searched for changes in one turn. Beyond that, for example after a snapshot from the leader,
    /// every subscription checks its topics.
    private static let revisionsMax: Int64 = 100_000

    /// The subscriptions to a topic. Ended ones are removed once they are the majority, so that many can end in one turn.
    private struct Audience {
        var members: [Subscription] = []
        var ended = 0

        mutating func sweep() {
            guard ended * 2 > members.count else { return }
            members.removeAll(where: \.hasEnded)
            ended = 0
        }
    }

    private var subscriptions: [RequestID: Subscription] = [:]
    private var audiences: [Topic: Audience] = [:]
    private var woken: [Subscription] = []
    /// Subscribers have been woken for the changes up to this revision.
    private var seen = Revision.zero
    /// The last response, which also fits the next subscriber at the same offsets.
    var lastPiece: TopicPiece?

    var isEmpty: Bool { subscriptions.isEmpty }
    var hasWoken: Bool { !woken.isEmpty }

    /// `view` is the one that the subscription's reader began with, or an earlier one.
    mutating func enter(_ subscription: Subscription, at view: StoreView) {
        if isEmpty { seen = view.revision }
        subscriptions[subscription.id] = subscription
        for topic in subscription.reader.topics {
            audiences[topic, default: Audience()].members.append(subscription)
        }
    }

    mutating func remove(_ id: RequestID) {
        guard !subscriptions.isEmpty, let gone = subscriptions.removeValue(forKey: id) else { return }
        gone.hasEnded = true
        for topic in gone.reader.topics {
            audiences[topic]?.ended += 1
            audiences[topic]?.sweep()
            if audiences[topic]?.members.isEmpty == true { audiences[topic] = nil }
        }
        if isEmpty { (woken, lastPiece) = ([], nil) }
    }

    /// Wakes the waiting subscribers whose topics have changed.
    mutating func look(at view: StoreView) {
        guard view.revision > seen else { return }
        for topic in changedTopics(in: view).sorted(by: { $0.name.lexicographicallyPrecedes($1.name) }) { wake(topic) }
        seen = view.revision
    }

    private func changedTopics(in view: StoreView) -> Set<Topic> {
        let key = Topic.all.key
        guard view.revision.number - seen.number <= Self.revisionsMax,
            seen.next >= view.changesIntactFrom(ofKeysLike: key)
        else { return Set(audiences.keys) }
        var changed: Set<Topic> = []
        var last: Topic?
        for number in (seen.number + 1)...view.revision.number {
            for key in view.changedKeys(at: Revision(number), ofKeysLike: key) {
                guard let topic = Topic(ofKey: key), topic != last, !topic.isOfConsumer(key) else { continue }
                changed.insert(topic)
                last = topic
            }
        }
        return changed
    }

    private mutating func wake(_ topic: Topic) {
        for subscription in audiences[topic]?.members ?? [] where !subscription.hasEnded {
            subscription.reader.stir(topic)
            guard subscription.isWaiting else { continue }
            subscription.isWaiting = false
            woken.append(subscription)
        }
    }

    /// The subscriptions to resume in this turn, in the order in which they were woken.
    mutating func takeWoken() -> [Subscription] {
        let turn = woken.prefix(Self.wokenPerTurnMax)
        woken.removeFirst(turn.count)
        return turn.filter { !$0.hasEnded }
    }
}

/// An encoded response, and the readers that it fits: those at the same offsets, in the same revision.
struct TopicPiece {
    var before: TopicReader
    var after: TopicReader
    var revision: Revision
    var bytes: [UInt8]
}
