internal import Coordination
internal import MVCC
internal import Replica

/// A consumer's lock is `holdfast/consumers/TOPIC/CONSUMER`. No range of keys has the locks of `orders` without those of `orders/eu`,
/// so these need permission for their topic too.
extension ServiceHost {
    func requireNestedTopic(of lock: FencedLockQueue, _ call: Call) throws(RequestError) {
        let (name, prefix, slash) = (lock.name, "holdfast/consumers/".utf8, UInt8(ascii: "/"))
        guard name.starts(with: prefix), let end = name.lastIndex(of: slash), end > prefix.count,
            name[prefix.count..<end].contains(slash), let topic = Topic(Array(name[prefix.count..<end]))
        else { return }
        try requireReadable(KeyRange(key: topic.recordKey), call)
    }

    /// The end of a lease releases its locks.
    func requireNestedTopics(of lease: LeaseID, _ call: Call) throws(RequestError) {
        guard isAuthEnabled else { return }
        for key in node.state.leases.attached.keys(of: lease) {
            if let (lock, _) = FencedLockQueue.place(ofKey: key) { try requireNestedTopic(of: lock, call) }
        }
    }
}
