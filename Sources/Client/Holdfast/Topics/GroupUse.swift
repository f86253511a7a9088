internal import ClientCore
internal import HoldfastAPI

/// How the workers of a consumer group use its partitions: the topic, and how messages are divided. Workers with
/// different uses would each miss the messages of the others.
///
/// The cluster records the use. A group that no worker has joined since feature level 7 has it only as its note, or as
/// the metadata of its workers.
struct GroupUse {
    static let memberPrefix = "consumer-"
    static let partitionsMax = 1_024
    private static let phrase = "consumer group of topic "

    var topic: String
    /// Empty for a consumer of the library.
    var division: String
    var hasKey: Bool

    var text: String {
        division.isEmpty
            ? "Swift \(Self.phrase)\(topic), by \(hasKey ? "key" : "offset")"
            : "\(Self.phrase)\(topic), with positions N\(division)"
    }

    /// The uses that are recorded for the group and for its workers.
    private static func texts(in table: PartitionTable) -> [String] {
        ([(try? table.settings.note) ?? ""] + table.members.map(\.metadata.description)).filter {
            $0.hasPrefix(phrase) || $0.hasPrefix("Swift " + phrase)
        }
    }

    /// Whether the group is known to consume another topic than this one.
    static func isOfOtherTopic(than topic: String, _ table: PartitionTable) -> Bool {
        if let recorded = table.routes.settings.consumers { return !recorded.topic.utf8.elementsEqual(topic.utf8) }
        let (texts, own) = (texts(in: table), phrase + topic)
        return !texts.isEmpty
            && !texts.contains { $0 == own || $0.hasPrefix("\(own),") || $0.hasPrefix("Swift \(own),") }
    }

    /// The topic that the group is known to consume.
    static func topic(of table: PartitionTable) -> String? {
        if let recorded = table.routes.settings.consumers { return recorded.topic }
        guard let text = texts(in: table).first, let start = text.firstRange(of: phrase)?.upperBound else { return nil }
        let end = [", with positions N", ", by "].compactMap { text[start...].ranges(of: $0).last?.lowerBound }.max()
        return String(text[start..<(end ?? text.endIndex)])
    }

    /// Describes a use of the group that conflicts with this one.
    func other(in table: PartitionTable) -> String? {
        let own = [text] + (division.isEmpty ? [Self.phrase + topic] : [])
        let worker = table.members.first { !$0.name.hasPrefix(Self.memberPrefix) }
        return Self.texts(in: table).first { !own.contains($0) } ?? worker.map { "group of the worker \($0.name)" }
    }
}

extension PartitionGroup {
    /// The topic of a consumer group, unless that is known to have no positions of the group.
    package func topicWithPositions() async throws(HoldfastError) -> String? {
        let table = try await client.unlessRejected { () throws(HoldfastError) in try await self.table() }
        guard let topic = table.flatMap(GroupUse.topic) else { return nil }
        do throws(HoldfastError) {
            let consumers = try await client.topic(topic).description().consumers
            return consumers.contains { Topic.division(of: $0.consumer, in: name) != nil } ? topic : nil
        } catch {
            return error.kind == .notFound ? nil : topic
        }
    }
}
