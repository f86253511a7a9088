internal import Coordination
internal import Credentials

/// A password that must be checked or hashed. That is done on a separate thread.
struct PasswordTask: Sendable {
    enum Goal: Sendable {
        /// An auth token for the user. `attempts` is how often the check was retried because users had changed
        /// meanwhile.
        case login(UserName, attempts: Int)
        case addUser(UserName)
        case changePassword(UserName)
    }

    var goal: Goal
    var password: Secret

    init(_ goal: Goal, password: String) {
        // Keep one byte beyond the limit, to detect a password that is too long to be set. Such a password can still
        // log in, because etcd 3.4 and earlier releases have accepted them.
        self.init(goal, password: Secret(Array(password.utf8.prefix(BcryptHash.passwordBytesMax + 1))))
    }

    init(_ goal: Goal, password: Secret) {
        self.goal = goal
        self.password = password
    }

    /// How often the check for a login may be retried.
    static let attemptsMax = 8
}

/// The work of the password thread for a task.
enum PasswordWork: Sendable {
    /// Checks the password of a user, as of this revision. The hash is nil if the user does not exist: the check then takes as long, and fails.
    case check(BcryptHash?, else: BcryptCost, at: AuthRevision)
    case hash(salt: [UInt8], BcryptCost)

    func perform(_ password: Secret) -> PasswordResult {
        switch self {
        case .check(let hash?, _, let revision): return .checked(hash.matches(password.bytes), at: revision)
        case .check(nil, let cost, let revision):
            let nothing = [UInt8](repeating: 0, count: BcryptHash.saltBytes)
            _ = BcryptHash(of: password.bytes, salt: nothing, cost: cost)
            return .checked(false, at: revision)
        case .hash(let salt, let cost):
            return .hashed(BcryptHash(of: password.bytes, salt: salt, cost: cost).text)
        }
    }
}

enum PasswordResult: Sendable {
    case checked(Bool, at: AuthRevision)
    case hashed([UInt8])
}
