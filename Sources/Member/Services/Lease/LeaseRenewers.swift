internal import Coordination
internal import MVCC

/// The token with which each lease was granted or last renewed at this member, and its user.
///
/// Some clients make a call for each renewal. With this, their leases outlast a new password, like those of an open stream.
struct LeaseRenewers {
    private var renewers: [LeaseID: (token: [UInt8], user: UserName)] = [:]
    private var tokens: Set<[UInt8]> = []
    private var countAtSweep = 0

    func knows(_ token: [UInt8]?) -> Bool { token.map(tokens.contains) ?? false }

    func user(of lease: LeaseID, with token: [UInt8]?) -> UserName? {
        renewers[lease].flatMap { $0.token == token ? $0.user : nil }
    }

    mutating func note(_ lease: LeaseID, of user: UserName, with token: [UInt8]?, among leases: LeaseTable) {
        guard let token else { return }
        if renewers.count + tokens.count > 2 * countAtSweep + 64 { keep { lease, _ in leases[lease] != nil } }
        // Leases with one token share its bytes.
        renewers[lease] = (tokens.insert(token).memberAfterInsert, user)
    }

    mutating func forgetUsers(where isGone: (UserName) -> Bool) { keep { _, user in !isGone(user) } }

    private mutating func keep(where stays: (LeaseID, UserName) -> Bool) {
        renewers = renewers.filter { stays($0.key, $0.value.user) }
        tokens = Set(renewers.values.map(\.token))
        countAtSweep = renewers.count + tokens.count
    }
}
