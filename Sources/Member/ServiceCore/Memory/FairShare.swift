internal import Coordination

/// Counts each user's usage of a table with a limit.
///
/// A user gets more only while its usage is less than twice the free room. So one user can take two thirds of a table,
/// and a second one two thirds of the rest, and there is always room for a user who has little. Without authentication
/// there is one user, who may take all.
struct FairShare {
    let limit: Int
    private(set) var total = 0
    private var counts: [UserName: Int] = [:]

    init(limit: Int) { self.limit = limit }

    /// - Parameter own: what the user has; nil while authentication is off.
    static func admits(_ amount: Int, own: Int?, total: Int, limit: Int) -> Bool {
        total + amount <= limit && (own ?? 0) < 2 * (limit - total)
    }

    func admits(_ amount: Int = 1, of user: UserName?) -> Bool {
        Self.admits(amount, own: user.map { counts[$0] ?? 0 }, total: total, limit: limit)
    }

    func own(_ user: UserName) -> Int { counts[user] ?? 0 }

    /// A negative amount gives room back.
    mutating func add(_ amount: Int, of user: UserName?) {
        total += amount
        guard let user else { return }
        let own = (counts[user] ?? 0) + amount
        counts[user] = own == 0 ? nil : own
    }
}
