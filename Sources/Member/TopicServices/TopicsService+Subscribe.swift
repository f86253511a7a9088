internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServiceCore

/// holdfast.v1.Topics/Subscribe. Each member serves it from the entries that it has applied.
extension TopicsService {
    /// Approximate size of the payloads in one response.
    private static let pieceBytes = 32 << 10

    /// Call this after a linearizable read, so that the subscriber receives everything that was acknowledged before its
    /// request.
    func subscribe(_ starts: [Topic: TopicStart], _ call: Call) throws(RequestError) {
        let view = member.node.state.view
        for topic in starts.keys { try member.requireReadable(topic.messages, call) }
        let reader: TopicReader
        do throws(RegistryError) {
            reader = try TopicReader(starts, on: view)
        } catch {
            throw RequestError(error)
        }
        let ranges = reader.topics.map(\.messages)
        try member.beginWait(of: call, for: .subscription, amount: ranges.count, reading: ranges) {
            [unowned self] end in
            subscriptions.remove(call.requestID)
            if let error = end.error { call.failStream(error) }
        }
        let subscription = Subscription(reader, call)
        subscriptions.enter(subscription, at: view)
        call.beginResponse()
        // A reader needs a cursor for its start too.
        if call.cursors.reader != .absent {
            var start = SubscribeResponse()
            start.header = member.header()
            call.send(start.encoded())
        }
        call.stream(SubscriptionStreaming(subscription, of: self))
    }

    /// The next response for a subscriber; nil if it has received everything.
    func nextMessages(of subscription: Subscription) throws(RequestError) -> [UInt8]? {
        let view = member.node.state.view
        do throws(RequestError) {
            try member.checkReliable()
            let piece = try subscription.reader.mayHaveMore ? piece(for: subscription.reader, view) : nil
            guard let piece else {
                subscription.isWaiting = true
                return nil
            }
            subscription.reader = piece.after
            guard piece.bytes.isEmpty else { return piece.bytes }
            subscription.isWaiting = true
            return nil
        } catch {
            subscriptions.remove(subscription.id)
            member.endWait(of: subscription.call)
            throw error
        }
    }

    private func piece(for reader: TopicReader, _ view: StoreView) throws(RequestError) -> TopicPiece {
        if let last = subscriptions.lastPiece, last.revision == view.revision, last.before == reader { return last }
        var piece = TopicPiece(before: reader, after: reader, revision: view.revision, bytes: [])
        let messages: [TopicMessage]
        do throws(RegistryError) {
            messages = try piece.after.read(view, bytesMax: member.slice(Self.pieceBytes / 32) * 32)
        } catch {
            throw RequestError(error)
        }
        if !messages.isEmpty {
            piece.bytes.reserveCapacity(Self.pieceBytes * 2)
            piece.bytes.appendField(1, member.header(view.revision))
            for message in messages { message.encode(to: &piece.bytes) }
        }
        subscriptions.lastPiece = piece
        return piece
    }

    // MARK: Turns

    /// Wakes the subscribers with new messages, after everything that the turn has applied.
    package func endTurn() {
        guard !subscriptions.isEmpty else { return }
        let view = member.node.state.view
        subscriptions.look(at: view)
        for subscription in subscriptions.takeWoken() { subscription.call.wake() }
        if subscriptions.hasWoken { member.loop.requestTurn() }
    }
}

extension TopicMessage {
    /// Encodes the message as an element of a response.
    fileprivate func encode(to bytes: inout [UInt8]) {
        payload.withUnsafeBytes { payload in
            PublishedMessage.encodeElement(
                topic: topic.name, offset: offset, revision: revision.number, payload: payload,
                milliseconds: milliseconds, user: user, erased: isErased, to: &bytes)
        }
    }
}

/// The messages for a subscriber, as fast as its client reads them.
struct SubscriptionStreaming: ResponseStream {
    let subscription: Subscription
    unowned let service: TopicsService
    let isFinished = false
    private(set) var idleReason = StreamIdleReason.waiting

    init(_ subscription: Subscription, of service: TopicsService) {
        self.subscription = subscription
        self.service = service
    }

    mutating func next() -> [UInt8]? {
        do throws(RequestError) {
            return try service.nextMessages(of: subscription)
        } catch {
            idleReason = .rejected(error)
            return nil
        }
    }
}
