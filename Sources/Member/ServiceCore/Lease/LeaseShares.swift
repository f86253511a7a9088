internal import Coordination
internal import MVCC

/// The leases that each user was granted at this member. Every user may grant leases, so one must not be able to fill
/// the store with them.
///
/// The replicated state does not record the user of a lease, so a member that restarts counts from zero.
struct LeaseShares {
    private var granted: [UserName: [LeaseID]] = [:]
    private var count = 0
    /// The number of leases that remained after the last sweep for ended ones.
    private var countAtSweep = 0
    private var mayHaveEnded = false

    /// Records the lease, unless its user already has its share of `limit` leases.
    mutating func admit(_ lease: LeaseID, of user: UserName, among leases: LeaseTable, limit: Int) -> Bool {
        func fits() -> Bool { FairShare.admits(1, own: granted[user]?.count ?? 0, total: leases.count, limit: limit) }
        if count > 2 * countAtSweep + 1_024 || mayHaveEnded && !fits() { sweep(leases) }
        guard fits() else { return false }
        granted[user, default: []].append(lease)
        count += 1
        return true
    }

    /// Allows another sweep, so that rejections cause at most one each second.
    mutating func everySecond() { mayHaveEnded = true }

    private mutating func sweep(_ leases: LeaseTable) {
        granted = granted.mapValues { Array(Set($0.filter { leases[$0] != nil })) }.filter { !$0.value.isEmpty }
        count = granted.values.reduce(0) { $0 + $1.count }
        (countAtSweep, mayHaveEnded) = (count, false)
    }
}
