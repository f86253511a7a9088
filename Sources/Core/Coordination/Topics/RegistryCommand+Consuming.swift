internal import MVCC

extension RegistryCommand {
    /// The clients name a consumer's lock `holdfast/consumers/TOPIC/CONSUMER`, and a member of a consumer group `consumer-LEASE`.
    private static let (lockPrefix, memberPrefix) = ("holdfast/consumers/", "consumer-")
    private static let metadataBytesMax = 512

    /// Whether it is one of the small writes without which a topic cannot be consumed.
    func isOfConsumer(in view: StoreView) -> Bool {
        switch self {
        case .topic(.commit): return true
        case .hold(.acquire(let request)):
            let name = request.queue.name.dropFirst(Self.lockPrefix.utf8.count)
            guard request.queue.name.starts(with: Self.lockPrefix.utf8), request.label.count <= Self.metadataBytesMax,
                let slash = name.lastIndex(of: UInt8(ascii: "/")), let topic = Topic(Array(name[..<slash]))
            else { return false }
            return view.get(topic.recordKey) != nil
        case .partitions(let command):
            guard case .join(let member, _) = command.action else { return false }
            return member.name.starts(with: Self.memberPrefix.utf8) && member.metadata.count <= Self.metadataBytesMax
        default: return false
        }
    }
}
