internal import Coordination
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Replica
package import ServiceCore

/// holdfast.v1.Topics: writes, and the state of topics.
package final class TopicsService: Service {
    unowned let member: ServiceHost
    var subscriptions = SubscriptionTable()

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.topicsPublish) { [self] request, call throws(RequestError) in
                guard (1...TopicLimits.messagesPerPublishMax).contains(request.payloads.count) else {
                    throw RequestError(
                        .invalidArgument,
                        "holdfast: a request can publish 1 to \(TopicLimits.messagesPerPublishMax) messages")
                }
                try write(.publish(try Topic(named: request.topic), request.payloads), with: request.transaction, call)
            },
            Route(.topicsConfigure) { [self] request, call throws(RequestError) in
                let retention = TopicRetention(
                    messages: request.messages, bytes: request.bytes, milliseconds: request.milliseconds)
                try write(.configure(try Topic(named: request.topic), retention), with: request.transaction, call)
            },
            Route(.topicsUpdate) { [self] request, call throws(RequestError) in
                let cleared = try ClearedLimits(request.clear, of: ["messages", "bytes", "milliseconds"])
                let update = TopicUpdate(
                    messages: cleared.limit("messages", request.messages), bytes: cleared.limit("bytes", request.bytes),
                    milliseconds: cleared.limit("milliseconds", request.milliseconds))
                try write(.update(try Topic(named: request.topic), update), with: [], call)
            },
            Route(.topicsCommit) { [self] request, call throws(RequestError) in
                try write(.commit(try commit(request)), with: request.transaction, call)
            },
            Route(.topicsDelete) { [self] request, call throws(RequestError) in
                try write(.delete(try Topic(named: request.topic)), with: request.transaction, call)
            },
            Route(.topicsErase) { [self] request, call throws(RequestError) in
                try write(.erase(try Topic(named: request.topic), offset: request.offset), with: [], call)
            },
            Route(.topicsDescribe) { [self] request, call throws(RequestError) in
                let topic = request.topic.isEmpty ? nil : try Topic(named: request.topic)
                member.list(call) { [unowned self] () throws(RequestError) in
                    try describe(topic, after: Array(request.after.utf8), call)
                }
            },
            Route(.topicsSubscribe) { [self] request, call throws(RequestError) in
                let starts = try self.starts(request)
                member.read(call) { [unowned self] () throws(RequestError) in try subscribe(starts, call) }
            },
        ]
    }

    private func write(_ command: TopicCommand, with transaction: [UInt8], _ call: Call) throws(RequestError) {
        try member.write(.registry(.topic(command), member.attachedTransaction(transaction)), call)
    }

    private func commit(_ request: CommitRequest) throws(RequestError) -> TopicCommit {
        let isBatch = request.change == .batch
        guard let change = UInt8(exactly: isBatch ? 0 : request.change.rawValue).flatMap(TopicCommit.Change.init) else {
            throw RequestError(.invalidArgument, "holdfast: change must be ADVANCE, RESET, FORGET or BATCH")
        }
        guard isBatch ? request.first > 0 && request.first < request.offset : request.first == 0 else {
            throw RequestError(
                .invalidArgument, "holdfast: first must be above 0 and below offset with BATCH, and 0 otherwise")
        }
        guard
            var commit = TopicCommit(
                try Topic(named: request.topic), Array(request.consumer.utf8), offset: request.offset, change,
                token: request.token)
        else { throw Topic.nameError }
        if isBatch { commit.first = request.first }
        return commit
    }

    private func starts(_ request: SubscribeRequest) throws(RequestError) -> [Topic: TopicStart] {
        var starts: [Topic: TopicStart] = [:]
        for position in request.topics {
            let start: TopicStart =
                switch position.offset {
                case -1: .next
                case 0: .oldest
                default: .offset(position.offset)
                }
            let consumer = Array(position.consumer.utf8)
            starts[try Topic(named: position.topic)] = consumer.isEmpty ? start : .consumer(consumer, otherwise: start)
        }
        guard starts.count == request.topics.count, (1...TopicLimits.subscribedMax).contains(starts.count) else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a subscription must list 1 to \(TopicLimits.subscribedMax) topics, each once")
        }
        return starts
    }

    // MARK: Reading

    /// Maximum number of topics in one response.
    private static let describedMax = 1_000

    private func describe(_ subject: Topic?, after name: [UInt8], _ call: Call) throws(RequestError) {
        let view = member.node.state.view
        var response = DescribeTopicsResponse()
        response.header = member.header()
        if let subject {
            try member.requireReadable(KeyRange(key: subject.recordKey), call)
            guard let status = TopicStatus(of: subject, in: view) else {
                throw RequestError(RegistryError(.notFound, "topic \(subject.text) does not exist"))
            }
            var described = TopicDescription(subject, status)
            if (try? member.requireReadable(subject.consumers, call)) != nil {
                described.consumers = TopicConsumer.all(of: subject, in: view).map(ConsumerPosition.init)
            }
            response.topics = [described]
        } else {
            let most = member.slice(Self.describedMax)
            let topics = Topic.all(
                after: name, atMost: most + 1, in: view, within: try member.readableParts(of: Topic.all, call))
            response.more = topics.count > most
            response.topics = topics.prefix(most).compactMap { topic in
                TopicStatus(of: topic, in: view).map { TopicDescription(topic, $0) }
            }
        }
        call.respond(response.encoded())
    }
}

extension TopicDescription {
    fileprivate init(_ topic: Topic, _ status: TopicStatus) {
        self.init()
        (self.topic, initial) = (topic.text, status.initial)
        (first, next, messages, bytes) = (status.first, status.next, status.messages, status.bytes)
        var retention = ConfigureTopicRequest()
        retention.messages = status.retention.messages
        retention.bytes = status.retention.bytes
        retention.milliseconds = status.retention.milliseconds
        self.retention = retention
    }
}

extension ConsumerPosition {
    fileprivate init(_ name: [UInt8], _ consumer: TopicConsumer) {
        self.init()
        self.consumer = String(decoding: name, as: UTF8.self)
        (offset, token) = (consumer.offset, consumer.token)
    }
}
