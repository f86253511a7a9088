public import MVCC

extension AuthStore {
    private static let consumerLocks = KeyRange.prefix(FencedLockQueue.places + "holdfast/consumers/".utf8)

    /// The error if these keys may belong to the consumers of a topic that the user may not read.
    ///
    /// A consumer's lock is `holdfast/consumers/TOPIC/CONSUMER`, so no range of keys has the locks of `orders` without those of `orders/eu`.
    /// A user that may not read the locks of all consumers therefore gets one lock at a time, and only with its topic.
    public func consumerLockError(_ range: KeyRange, _ principal: Principal?) -> AuthError? {
        guard SystemKeyspace.contains(range.key), range.hasKeys(in: Self.consumerLocks),
            let denial = readError(Self.consumerLocks, principal)
        else { return nil }
        let name = range.key.dropFirst(Self.consumerLocks.key.count).prefix { $0 != 0 }
        guard range.isSingleKey || range.lies(in: .prefix(Self.consumerLocks.key + name + [0])) else { return denial }
        guard let end = name.lastIndex(of: UInt8(ascii: "/")), let topic = Topic(Array(name[..<end])) else {
            return nil
        }
        return readError(KeyRange(key: topic.recordKey), principal)
    }
}
