internal import Coordination

/// Which logins have ended, computed from the list of all changes that end some.
struct LoginModel {
    private enum End: Equatable {
        case all
        case user(UserName)
        case password(UserName)
    }

    /// The auth state at the start of the model. It decides about logins from before then.
    private let start: AuthStore
    private var ends: [(revision: UInt64, end: End)] = []
    private var revoked: Set<UInt64> = []
    private var deleted: Set<UserName> = []
    /// The keys of the certificates that were accepted for each name since its last deletion.
    private var accepted: [UserName: Set<UInt64>] = [:]
    /// Whether the feature level tracks logins per user. Otherwise each change ends all logins, and root's are not
    /// checked.
    private(set) var knowsLives: Bool

    init(_ start: AuthStore) { (self.start, knowsLives) = (start, AccessRules(auth: start).needsAccessRecord) }

    func isRevoked(_ key: UInt64) -> Bool { revoked.contains(key) || start.isRevoked(key) }

    /// A name that was deleted takes only the certificates that were accepted since.
    func needsAcceptance(_ certificate: UserCertificate) -> Bool {
        (deleted.contains(certificate.user) || start.isOfNamesake(certificate))
            && accepted[certificate.user]?.contains(certificate.key) != true
    }

    func holds(_ login: Principal) -> Bool {
        let fatal: [End] = [.all, .user(login.user)] + (login.certificateKey == 0 ? [.password(login.user)] : [])
        return start.isCurrent(login) && !isRevoked(login.certificateKey)
            && !ends.contains { $0.revision > login.revision.number && fatal.contains($0.end) }
    }

    /// Follows a change that has led to this revision.
    mutating func follow(_ change: AuthCommand, to revision: UInt64, at level: UInt32) {
        knowsLives = knowsLives || level >= Feature.accessRecord.level
        guard knowsLives else { return ends = [(revision, .all)] }
        switch change {
        case .disable: ends = [(revision, .all)]
        case .addUser(let user, _): ends.append((revision, .user(user)))
        case .deleteUser(let user):
            ends.append((revision, .user(user)))
            deleted.insert(user)
            accepted[user] = nil
        case .acceptCertificate(let certificate): accepted[certificate.user, default: []].insert(certificate.key)
        case .changePassword(let user, _): ends.append((revision, .password(user)))
        case .revokeCertificate(let certificate): revoked.insert(certificate.key)
        default: break
        }
    }
}
