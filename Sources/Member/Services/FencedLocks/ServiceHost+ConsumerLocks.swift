internal import Coordination
internal import MVCC
internal import Replica

extension ServiceHost {
    /// The end of a lease releases its locks.
    func requireTopicsOfConsumers(of lease: LeaseID, _ call: Call) throws(RequestError) {
        guard isAuthEnabled else { return }
        for key in node.state.leases.attached.keys(of: lease, in: .prefix(FencedLockQueue.places)) {
            try requirePermission(call) { $0.consumerLockError(KeyRange(key: key), $1) }
        }
    }
}
