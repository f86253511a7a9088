internal import Coordination
package import MVCC
internal import Replica

extension ServiceHost {
    /// Requires the permissions for the consumer locks that a lease holds, because ending the lease releases them.
    package func requireTopicsOfConsumers(of lease: LeaseID, _ call: Call) throws(RequestError) {
        guard isAuthEnabled else { return }
        for key in node.state.leases.attached.keys(of: lease, in: .prefix(FencedLockQueue.places)) {
            try requirePermission(call) { $0.consumerLockError(KeyRange(key: key), $1) }
        }
    }
}
