internal import MVCC
internal import Registries
internal import TopicRules

/// Workers that divided a topic in different ways would each skip messages of the others. So a group has only one way.
extension ConsumerJoin {
    /// The record of the group that this worker may join.
    ///
    /// - Parameter state: with all workers, unless its settings have a record. For a new group it is empty.
    func admit(to name: [UInt8], _ state: PartitionGroup, in registry: RegistryView) throws(RegistryError)
        -> ConsumerGroup
    {
        guard TopicStatus(of: topic, in: registry.store) != nil else { throw topic.absence }
        let (text, positions) = (String(decoding: name, as: UTF8.self), positions(of: name, in: registry.store))
        guard !positions.isEmpty || registry[topic.key(ofConsumer: name)] == nil else {
            throw RegistryError(
                .exists,
                "topic \(topic.text) has a consumer \(text), and a consumer and a group share no position. To start with the oldest message, use another name, or first run: holdfast topic reset \(topic.text) \(text) --forget"
            )
        }
        guard state.settings.partitions == partitions else {
            throw RegistryError(
                .exists, "consumer group \(text) has \(state.settings.partitions) partitions, not \(partitions)",
                current: Int64(state.settings.partitions))
        }
        guard !positions.isEmpty || !state.wasUsedByOtherWorkers else {
            throw RegistryError(
                .exists,
                "\(text) is a partition group that other workers have used, and they could not join it again: use another name. If the group is no longer used, `holdfast partition remove` deletes it"
            )
        }
        let possible =
            state.settings.consumers.map { $0.topic == topic && $0.key == key ? [$0] : [] }
            ?? [newGroup, oldGroup].filter { $0.fits(state) }
        guard !possible.isEmpty else {
            throw RegistryError(
                .exists,
                "\(text) is the \(state.use): use another name for topic \(topic.text) with these partitions and this key. If the group is no longer used, `holdfast partition remove` deletes it"
            )
        }
        guard let found = possible.first(where: { group in positions.allSatisfy { $0.suffix == group.suffix } }) else {
            let other = positions.first { $0.suffix != possible[0].suffix }?.name ?? []
            throw RegistryError(
                .exists,
                "group \(text) has divided topic \(topic.text) in another way, as its position \(String(decoding: other, as: UTF8.self)) shows: use the same partitions and key, or another name"
            )
        }
        // Positions outlive their group, and their names do not show the boundaries.
        guard key.isEmpty || found.hasOldHash || state.settings.boundaries.isEmpty else {
            throw RegistryError(
                .exists, "group \(text) has boundaries, and consumers divide their keys by a hash: use another name")
        }
        try checkRoom(for: name + "/\(partitions - 1)".utf8 + found.suffix, beside: positions.count, in: registry)
        return found
    }

    /// Checks that the positions of all partitions can be stored. A group that fails halfway would leave positions that
    /// keep other consumers out.
    private func checkRoom(for last: [UInt8], beside own: Int, in registry: RegistryView) throws(RegistryError) {
        guard Topic.isName(last) else {
            throw RegistryError(
                .policyRejected,
                "the name of position \(String(decoding: last, as: UTF8.self)) would have more than \(TopicLimits.nameBytesMax) bytes, or a zero byte"
            )
        }
        let room = TopicLimits.consumersMax - (registry.store.count(topic.consumers) - own)
        guard partitions <= room else {
            throw RegistryError(
                .limit, "topic \(topic.text) has room for \(room) more consumers, and each partition is one",
                current: Int64(room))
        }
    }

    /// The consumers `GROUP/NUMBER` and `GROUP/NUMBER-of-…`.
    private func positions(of group: [UInt8], in store: StoreView) -> [(name: [UInt8], suffix: [UInt8])] {
        let prefix = topic.key(ofConsumer: group + "/".utf8)
        var found: [(name: [UInt8], suffix: [UInt8])] = []
        store.scan(.prefix(prefix)) { key, _ in
            let rest = key.dropFirst(prefix.count)
            let suffix = rest.drop { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
            if let number = Int(String(decoding: rest.dropLast(suffix.count), as: UTF8.self)),
                number < TopicLimits.consumersMax, suffix.isEmpty || suffix.starts(with: "-of-".utf8)
            {
                found.append((Array(key.suffix(group.count + 1 + rest.count)), Array(suffix)))
            }
            return true
        }
        return found
    }
}

extension ConsumerGroup {
    /// Whether the note and the workers of a group without a record agree with this one.
    fileprivate func fits(_ state: PartitionGroup) -> Bool {
        // Consumers of 0.2.0 have no metadata, and name only the topic in their note.
        let known = [statement, suffix.isEmpty ? Self.phrase + topic.name : nil]
        return (!Self.isStatement(state.settings.note) || known.contains(state.settings.note))
            && state.members.allSatisfy { $0.hasKnownUse ? admits($0) : suffix.isEmpty }
    }

    /// For a worker that joins without a ``ConsumerJoin``.
    func admits(_ member: PartitionMember) -> Bool { member.statesUse && member.metadata == statement }
}

extension PartitionGroup {
    /// Whether partitions have had owners, who have left no sign that they were consumers. The caller checks for their
    /// positions.
    fileprivate var wasUsedByOtherWorkers: Bool {
        settings.consumers == nil && members.isEmpty && !ConsumerGroup.isStatement(settings.note)
            && partitions.contains { $0.epoch != .zero }
    }

    /// What the group is used for, as text for errors.
    fileprivate var use: String {
        if let consumers = settings.consumers {
            let key = consumers.key.isEmpty ? "offset" : "the key \(String(decoding: consumers.key, as: UTF8.self))"
            return "consumer group of topic \(consumers.topic.text), by \(key)"
        }
        let stated = ([settings.note] + members.map(\.metadata)).first(where: ConsumerGroup.isStatement)
        return stated.map { String(decoding: $0, as: UTF8.self) }
            ?? "group of the worker \(String(decoding: members.first?.name ?? [], as: UTF8.self))"
    }

    /// Whether ``partition(of:)`` finds the partition that processes a key. False for consumers that divide their topic
    /// by offsets, and for those that have not recorded how they divide it.
    public var routesKeys: Bool {
        settings.consumers.map { !$0.key.isEmpty }
            ?? !(ConsumerGroup.isStatement(settings.note) || members.contains(where: \.statesUse))
    }
}
