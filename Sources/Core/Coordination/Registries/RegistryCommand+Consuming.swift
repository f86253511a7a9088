internal import MVCC

extension RegistryCommand {
    /// The clients name a consumer's lock `holdfast/consumers/TOPIC/CONSUMER`, and a worker of a consumer group
    /// `consumer-LEASE`.
    private static let (lockPrefix, memberPrefix) = ("holdfast/consumers/", "consumer-")
    private static let metadataBytesMax = 512

    /// Whether it is one of the small writes without which a topic cannot be consumed.
    func isOfConsumer(in view: StoreView) -> Bool {
        switch self {
        case .topic(.commit): return true
        case .hold(.acquire(let request)): return Self.isOfConsumer(request.queue, request.label, in: view)
        case .hold(.take(let take)):
            guard take.names.count == 1, case .lock(let queue) = take.names[0] else { return false }
            return Self.isOfConsumer(queue, take.label, in: view)
        case .partitions(let command) where command.consumes != nil:
            return view.get(PartitionKeys(command.group).settings) != nil
                && command.joining.map { $0.metadata.count <= Self.metadataBytesMax } == true
        case .partitions(let command):
            guard case .join(let member, _) = command.action else { return false }
            return member.name.starts(with: Self.memberPrefix.utf8) && member.metadata.count <= Self.metadataBytesMax
        default: return false
        }
    }

    private static func isOfConsumer(_ queue: FencedLockQueue, _ label: [UInt8], in view: StoreView) -> Bool {
        let name = queue.name.dropFirst(lockPrefix.utf8.count)
        guard queue.name.starts(with: lockPrefix.utf8), label.count <= metadataBytesMax,
            let slash = name.lastIndex(of: UInt8(ascii: "/")), let topic = Topic(Array(name[..<slash]))
        else { return false }
        return view.get(topic.recordKey) != nil
    }
}
