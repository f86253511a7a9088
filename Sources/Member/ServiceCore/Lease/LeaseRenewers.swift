internal import Coordination
internal import MVCC

/// The auth token with which each lease was granted or last renewed at this member, and its login.
///
/// Some clients make a separate call for each renewal. With this table their leases survive a password change, like
/// those of an open stream.
struct LeaseRenewers {
    private var renewers: [LeaseID: (token: [UInt8], login: Principal)] = [:]
    private var tokens: Set<[UInt8]> = []
    private var countAtSweep = 0

    func knows(_ token: [UInt8]?) -> Bool { token.map(tokens.contains) ?? false }

    func login(of lease: LeaseID, with token: [UInt8]?) -> Principal? {
        renewers[lease].flatMap { $0.token == token ? $0.login : nil }
    }

    mutating func note(_ lease: LeaseID, of login: Principal, with token: [UInt8]?, among leases: LeaseTable) {
        guard let token else { return }
        if renewers.count + tokens.count > 2 * countAtSweep + 64 { keep { lease, _ in leases[lease] != nil } }
        // Leases with one token share its bytes.
        renewers[lease] = (tokens.insert(token).memberAfterInsert, login)
    }

    mutating func forgetLogins(where isGone: (Principal) -> Bool) { keep { _, login in !isGone(login) } }

    private mutating func keep(where stays: (LeaseID, Principal) -> Bool) {
        renewers = renewers.filter { stays($0.key, $0.value.login) }
        tokens = Set(renewers.values.map(\.token))
        countAtSweep = renewers.count + tokens.count
    }
}
