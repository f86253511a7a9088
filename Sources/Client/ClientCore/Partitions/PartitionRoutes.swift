internal import Bytes
internal import EtcdAPI
public import HoldfastAPI
internal import Protobuf

/// The partition table of a group: which worker owns which partition. Read once, then updated with the events of a
/// watch.
public struct PartitionRoutes: Sendable {
    /// The assignment of one partition.
    public struct Place: Hashable, Sendable {
        /// The number of the worker that owns the partition; 0 for none.
        public var owner: Int64
        public var epoch: Int64
        /// The number of the worker that gets the partition once the owner has released it; 0 if it stays.
        public var next: Int64
        /// Whether the owner has been asked to release the partition.
        public var isRecalled: Bool
    }

    /// The common prefix of all keys of the group.
    public let prefix: [UInt8]
    public private(set) var settings: PartitionSettingsMessage
    /// The last decision of an operator about moves.
    public private(set) var decision: PartitionDecisionMessage?
    private var members: [Int64: PartitionMemberMessage]
    /// The workers that consume a topic in the way that was used before feature level 7.
    private var earlierConsumers: Set<Int64>
    private var blocks: [UInt64: PartitionBlockMessage]
    /// The shapes of the partitions that splits and merges have changed, or are about to.
    private var shapes: [Int: PartitionShapeMessage] = [:]
    /// For each initial partition that is split: its further partitions.
    private var parts: [Int: Set<Int>] = [:]
    /// One more than the highest partition number in any block.
    private var end = 0

    public init(_ table: PartitionTableResponse) {
        prefix = table.prefix
        settings = table.settings ?? PartitionSettingsMessage()
        decision = table.decision
        members = Dictionary(zip(table.numbers, table.members)) { _, last in last }
        earlierConsumers = Set(members.filter { $0.value.isEarlierConsumer }.keys)
        blocks = [:]
        for block in table.blocks { take(block) }
    }

    /// Applies the change of a key; `value` is nil if it was deleted. Ignores keys and values that it cannot parse.
    public mutating func take(_ key: [UInt8], _ value: [UInt8]?) {
        guard key.starts(with: prefix) else { return }
        let rest = key.dropFirst(prefix.count)
        if rest.elementsEqual("settings".utf8) {
            if let changed = value.flatMap({ try? PartitionSettingsMessage(decoding: $0) }) { settings = changed }
        } else if rest.elementsEqual("decision".utf8) {
            decision = value.flatMap { try? PartitionDecisionMessage(decoding: $0) }
        } else if rest.starts(with: "member/".utf8) {
            let number = Int64(truncatingIfNeeded: Self.number(rest))
            members[number] = value.flatMap { try? PartitionMemberMessage(decoding: $0) }
            earlierConsumers.remove(number)
            if members[number]?.isEarlierConsumer == true { earlierConsumers.insert(number) }
        } else if rest.starts(with: "table/".utf8) {
            let block = value.flatMap { try? PartitionBlockMessage(decoding: $0) }
            if let block { take(block) }
            // The group was removed. One of the same name may have fewer partitions.
            if value == nil { (shapes, parts, end) = ([:], [:], 0) }
        }
    }

    private mutating func take(_ block: PartitionBlockMessage) {
        for old in blocks.updateValue(block, forKey: UInt64(block.first))?.shapes ?? [] {
            shapes[Int(old.partition)] = nil
            parts[Int(old.base)]?.remove(Int(old.partition))
        }
        for shape in block.shapes {
            shapes[Int(shape.partition)] = shape
            if shape.partition != shape.base { parts[Int(shape.base), default: []].insert(Int(shape.partition)) }
        }
        end = max(end, Int(block.first) + Int(block.count))
    }

    /// The number of partitions. Splits raise it, and it includes the numbers that merges have left unused.
    public var count: Int { max(Int(settings.partitions), end) }

    /// Nil for an initial partition that is not split, and not about to be.
    public func shape(of partition: Int) -> PartitionShapeMessage? { shapes[partition] }

    public subscript(partition: Int) -> Place {
        guard partition >= 0, let block = block(of: partition) else {
            return Place(owner: 0, epoch: 0, next: 0, isRecalled: false)
        }
        let index = partition - Int(block.first)
        func value(_ list: [Int64]) -> Int64 { index < list.count ? list[index] : 0 }
        // Workers that have left own no partitions and get none.
        func member(_ number: Int64) -> Int64 { members[number] == nil ? 0 : number }
        return Place(
            owner: member(value(block.owners)), epoch: value(block.epochs), next: member(value(block.next)),
            isRecalled: value(block.recalled) != 0)
    }

    /// The partitions whose assignments may differ from those of an earlier table, in ascending order.
    public func partitions(changedSince old: PartitionRoutes?) -> [Int] {
        guard let old, old.count == count, old.members.keys == members.keys,
            let length = blocks[0].map({ Int($0.count) }), length > 0, old.blocks[0]?.count == blocks[0]?.count
        else { return Array(0..<count) }
        return stride(from: 0, to: count, by: length).filter { old.blocks[UInt64($0)] != blocks[UInt64($0)] }
            .flatMap { $0..<min($0 + length, count) }
    }

    /// The text of a partition's fencing token. Only the table of its owner has it.
    public func fence(of partition: Int) -> String? {
        let text = block(of: partition).flatMap { $0.fences.dropFirst(partition - Int($0.first)).first }
        return text == "" ? nil : text
    }

    public func member(_ number: Int64) -> PartitionMemberMessage? { members[number] }

    /// The numbers of all workers, in the order in which they joined.
    public var memberNumbers: [Int64] { members.keys.sorted() }

    /// Whether the group consumes a topic, and has not recorded how.
    private var hasOnlyEarlierConsumers: Bool {
        settings.consumers == nil && (!earlierConsumers.isEmpty || namesConsumerGroup(settings.note.utf8))
    }

    /// Whether ``partition(of:)`` is known to return the partition that processes a key.
    public var routesKeys: Bool { !hasOnlyEarlierConsumers && settings.consumers?.key != "" }

    /// The partition of a key.
    public func partition(of key: [UInt8]) -> Int {
        guard !hasOnlyEarlierConsumers else { return settings.partition(byOldHashOf: key) }
        let (base, position) = settings.locate(key)
        return parts[base]?.first { shapes[$0]?.contains(position) == true } ?? base
    }

    private func block(of partition: Int) -> PartitionBlockMessage? {
        // All blocks except the last have the same length.
        guard let length = blocks[0]?.count, length > 0 else { return nil }
        return blocks[UInt64(partition / Int(length) * Int(length))]
    }

    private static func number(_ key: ArraySlice<UInt8>) -> UInt64 {
        key.suffix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
    }
}

private func namesConsumerGroup(_ text: some Collection<UInt8>) -> Bool {
    text.starts(with: "consumer group of topic ".utf8) || text.starts(with: "Swift consumer group of topic ".utf8)
}

extension PartitionMemberMessage {
    fileprivate var isEarlierConsumer: Bool { memberName.hasPrefix("consumer-") && namesConsumerGroup(metadata) }
}

extension PartitionSettingsMessage {
    /// The partition of a key in a consumer group from before feature level 7.
    public func partition(byOldHashOf key: [UInt8]) -> Int {
        var hash = StableHash()
        hash.add(key)
        return Int(hash.value % UInt64(max(partitions, 1)))
    }

    /// The initial partition of a key and its position there: determined by its hash, or by the boundaries of the group if it has any.
    public func locate(_ key: [UInt8]) -> (base: Int, position: [UInt8]) {
        guard consumers?.hasOldHash != true else { return (partition(byOldHashOf: key), key) }
        guard boundaries.isEmpty else { return (boundaries.count { !key.lexicographicallyPrecedes($0) }, key) }
        var hash = SHA256()
        hash.add(key)
        let position = Array(hash.digest.bytes.prefix(8))
        return (Int(position.reduce(UInt64(0)) { $0 << 8 | UInt64($1) } % UInt64(max(partitions, 1))), position)
    }
}

extension PartitionShapeMessage {
    public func contains(_ position: [UInt8]) -> Bool {
        !position.lexicographicallyPrecedes(start) && (end.isEmpty || position.lexicographicallyPrecedes(end))
    }
}
