internal import MVCC

/// A client that holds a lease, or tries to get one, in a normal run. It uses the same lease ID again and again.
struct LeasingClient {
    /// Its next action.
    enum Intention {
        case usual
        /// It has waited too long, and now renews the lease.
        case renewsLate
        /// It revokes the lease and immediately grants it again, about when it is due.
        case replaces
    }

    let index: Int
    let id: LeaseID
    var member: Int
    var intention = Intention.usual
    /// Whether the client considers itself the holder.
    var holds = false
    var milliseconds: UInt64 = 1
    /// When it sent the last acknowledged request that extended the lease.
    var renewed: UInt64 = 0
    /// Number of requests without a response.
    var pending = 0
    /// Number of leases that it has requested.
    var grants: UInt64 = 0
    var wantsAnotherMember = false

    static let pendingMax = 3

    init(index: Int, member: Int) {
        self.index = index
        id = LeaseID(Int64(index) + 1)
        self.member = member
    }

    /// No other client's requests use keys with this prefix.
    static let keyPrefix: [UInt8] = Array("l".utf8)

    /// One of the client's own keys, or, for a higher number, the key that all share.
    func key(_ number: Int, of own: Int) -> [UInt8] {
        Self.keyPrefix + Array((number < own ? "\(index).\(number)" : "shared").utf8)
    }
}
