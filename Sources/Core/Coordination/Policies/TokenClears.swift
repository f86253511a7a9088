/// The last runs of `quota clear tokens`, for a member that remembers auth tokens beside the state. It is not part of a
/// snapshot.
public struct TokenClears: Hashable, Sendable {
    private static let keptMax = 1_024

    public private(set) var count = 0
    /// Nil stands for all users.
    private var users: [UserName?] = []

    mutating func add(_ user: UserName?) {
        count += 1
        users = users.suffix(Self.keptMax - 1) + [user]
    }

    /// Whether the auth tokens of this user may have been cleared after the first `known` runs.
    public func includes(_ user: UserName, after known: Int) -> Bool {
        !(0...users.count).contains(count - known) || users.suffix(count - known).contains { $0 == nil || $0 == user }
    }
}
