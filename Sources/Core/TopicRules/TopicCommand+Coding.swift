internal import Bytes
package import Registries

/// The format of commands for topics, and of their results.
///
///     1 configure: topic · messages · bytes · milliseconds        2 publish: topic · count · payload …
///     3 commit: topic · consumer · offset · change · token        4 delete: topic
///     5 update: topic · messages · bytes · milliseconds, each optional
///     6 commit of a batch: as 3 · first                          7 erase: topic · offset
extension TopicCommand {
    package func encode(to bytes: inout [UInt8]) {
        switch self {
        case .configure(let topic, let retention):
            bytes.append(1)
            bytes.appendLengthPrefixed(topic.name)
            retention.encode(to: &bytes)
        case .update(let topic, let update):
            bytes.append(5)
            bytes.appendLengthPrefixed(topic.name)
            bytes.append(limits: [update.messages, update.bytes, update.milliseconds])
        case .publish(let topic, let payloads):
            bytes.append(2)
            bytes.appendLengthPrefixed(topic.name)
            bytes.appendVarint(UInt64(payloads.count))
            for payload in payloads { bytes.appendLengthPrefixed(payload) }
        case .commit(let commit):
            bytes.append(commit.first == nil ? 3 : 6)
            bytes.appendLengthPrefixed(commit.topic.name)
            bytes.appendLengthPrefixed(commit.consumer)
            bytes.append(signed: commit.offset)
            bytes.append(commit.change.rawValue)
            bytes.append(signed: commit.token)
            if let first = commit.first { bytes.append(signed: first) }
        case .delete(let topic):
            bytes.append(4)
            bytes.appendLengthPrefixed(topic.name)
        case .erase(let topic, let offset):
            bytes.append(7)
            bytes.appendLengthPrefixed(topic.name)
            bytes.append(signed: offset)
        }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let kind = try reader.byte()
        guard let topic = Topic(try reader.bytes()) else { throw CommandReader.Malformed() }
        switch kind {
        case 1: self = .configure(topic, try TopicRetention(&reader))
        case 2:
            let count = try reader.varint()
            guard (1...UInt64(TopicLimits.messagesPerPublishMax)).contains(count) else {
                throw CommandReader.Malformed()
            }
            var payloads: [[UInt8]] = []
            for _ in 0..<count { payloads.append(try reader.bytes()) }
            self = .publish(topic, payloads)
        case 3, 6:
            let (consumer, offset) = (try reader.bytes(), try reader.signed())
            guard let change = TopicCommit.Change(rawValue: try reader.byte()),
                var commit = TopicCommit(topic, consumer, offset: offset, change, token: try reader.signed())
            else { throw CommandReader.Malformed() }
            if kind == 6 { commit.first = try reader.signed() }
            self = .commit(commit)
        case 4: self = .delete(topic)
        case 7: self = .erase(topic, offset: try reader.signed())
        case 5:
            let update = TopicUpdate(
                messages: try reader.limit(), bytes: try reader.limit(), milliseconds: try reader.limit())
            self = .update(topic, update)
        default: throw CommandReader.Malformed()
        }
    }
}

extension TopicResult {
    package func encode(to bytes: inout [UInt8]) {
        switch self {
        case .configured(let isNew): bytes += [1, isNew ? 1 : 0]
        case .published(let first):
            bytes.append(2)
            bytes.append(signed: first)
        case .committed(let offset):
            bytes.append(3)
            bytes.append(signed: offset)
        case .deleted: bytes.append(4)
        case .erased: bytes.append(7)
        case .updated(let isNew, let retention):
            bytes += [5, isNew ? 1 : 0]
            retention.encode(to: &bytes)
        }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 1: self = .configured(isNew: try reader.flags(1) != 0)
        case 2: self = .published(first: try reader.signed())
        case 3: self = .committed(try reader.signed())
        case 4: self = .deleted
        case 7: self = .erased
        case 5: self = .updated(isNew: try reader.flags(1) != 0, try TopicRetention(&reader))
        default: throw CommandReader.Malformed()
        }
    }
}
