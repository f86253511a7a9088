internal import MVCC

/// The permission that each command requires, and the key accesses of those that are checked by them.
/// A new command or operation does not compile until it is added here.
extension Command {
    var requirement: RequiredPermission {
        switch self {
        // A lease without keys affects no other user, so every user may grant one.
        case .put, .deleteRange, .transaction, .grantLease, .revokeLease, .breakLease: .effects
        case .policy(.reclaim(.registryHistory)), .policy(.reclaim(.clientIDs)), .policy(.reclaim(.expiredRequestIDs)):
            .membership
        case .compact, .migration, .policy: .administration
        case .renewLeases, .expireLeases, .deferLeases, .stamp, .timeOfDay, .checkpoint, .compareStates,
            .compactByItself:
            .membership
        case .alarm(let change): change.isOwn ? .membership : .administration
        case .publish, .raiseFeatureLevel: .membership
        case .registry(.partitions(let command), nil) where command.isOfLeader: .membership
        case .registry(.unique(.convert), nil), .registry(.unique(.resume), nil): .membership
        case .registry(.deadline(.due), nil): .membership
        case .registry(.deadline, _): .administration
        // Erasing a message compacts the history of all registries.
        case .registry(.topic(.erase), _): .administration
        case .registry: .effects
        case .conditional(_, let command): command.requirement
        // These commands affect only the user's own requests.
        case .operation: .effects
        case .pledgeVote: .membership
        case .auth(let command): command.requirement
        case .authorised(_, let command), .attributed(_, let command): command.requirement
        }
    }

    /// Whether all key accesses of the command are `permitted`. Commands that are not checked by key accesses have none.
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        switch self {
        case .put(let put): put.allEffects(permitted)
        case .deleteRange(let delete): delete.allEffects(permitted)
        case .transaction(let transaction): transaction.allEffects(permitted)
        case .authorised(_, let command), .attributed(_, let command): command.allEffects(permitted)
        // A user who may not read a lock must not find out its holder with a condition either.
        case .conditional(let conditions, let command):
            conditions.fences.allSatisfy { $0.allEffects(permitted) } && command.allEffects(permitted)
        case .registry(let command, let transaction):
            command.allEffects(permitted) && (transaction?.allEffects(permitted) ?? true)
        case .revokeLease(let lease), .breakLease(let lease): permitted(.attaches(lease))
        case .pledgeVote: true
        case .compact, .publish, .raiseFeatureLevel, .auth, .grantLease, .renewLeases, .expireLeases, .deferLeases,
            .stamp, .timeOfDay,
            .checkpoint, .compareStates, .compactByItself, .alarm, .operation, .migration, .policy:
            true
        }
    }

    /// Whether a client may add conditions to the command. Its effect must depend only on the command and on the log.
    public var mayHaveConditions: Bool {
        switch self {
        case .put, .deleteRange, .transaction, .compact, .grantLease, .revokeLease, .breakLease, .registry: true
        case .renewLeases, .expireLeases, .deferLeases, .stamp, .timeOfDay, .alarm, .compactByItself, .checkpoint,
            .compareStates,
            .publish, .raiseFeatureLevel, .pledgeVote, .operation, .conditional, .auth, .authorised, .migration,
            .policy, .attributed:
            false
        }
    }

    /// Whether this administrative command may have fencing tokens. It takes no
    /// request ID.
    public var isFencedAdministration: Bool {
        switch self {
        case .auth, .policy, .alarm: requirement == .administration
        default: false
        }
    }
}

extension AuthStore {
    /// The error if the user may not run the command, whatever keys its leases have.
    public func keyError(of command: Command, _ principal: Principal?) -> AuthError? {
        rejection(of: command, by: principal) { _, _ in true }
    }

    /// The error if the principal may not read what these fences belong to.
    public func readError(_ fences: [Fence], _ principal: Principal?) -> AuthError? {
        // Every user may grant a lease, so only the fences count.
        let command = Command.conditional(Conditions(fences: fences), .grantLease(.none, TimeToLive(seconds: 1)))
        return keyError(of: command, principal)
    }
}

extension Fence {
    fileprivate func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        switch resource {
        case .queue(let name): permitted(.reads(EtcdLockQueue(name).range))
        case .hold(let queue): permitted(.reads(queue.range))
        case .lease: true
        case .item(let mark): permitted(.reads(KeyRange(key: mark)))
        case .claim(let name): permitted(.reads(KeyRange(key: name.claimKey)))
        case .partition(let group, _): permitted(.reads(.prefix(PartitionKeys(group).prefix)))
        }
    }
}

extension AuthCommand {
    /// A user who has presented a password or an auth token needs no other permission to get a token or to extend it.
    var requirement: RequiredPermission {
        switch self {
        case .authenticate, .extendToken, .noteCertificate: .membership
        case .enable, .disable, .addUser, .deleteUser, .changePassword, .grantRole, .revokeRole, .addRole, .deleteRole,
            .grantPermission, .revokePermission, .revokeCertificate, .acceptCertificate:
            .administration
        }
    }
}

extension RangeQuery {
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool { permitted(.reads(range)) }
}

extension PutOperation {
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        let range = KeyRange(key: key)
        return permitted(.writes(range)) && (lease == .none || permitted(.attaches(lease)))
            && (!returnsPrevious || permitted(.reads(range)))
    }
}

extension DeleteRangeOperation {
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        permitted(.writes(range)) && (!returnsPrevious || permitted(.reads(range)))
    }
}

extension Transaction {
    /// Both branches count, because the response would reveal which of them was forbidden.
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        comparisons.allSatisfy { permitted(.reads($0.range)) } && success.allSatisfy { $0.allEffects(permitted) }
            && failure.allSatisfy { $0.allEffects(permitted) }
    }
}

extension MVCC.Operation {
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        switch self {
        case .range(let query): query.allEffects(permitted)
        case .put(let put): put.allEffects(permitted)
        case .deleteRange(let delete): delete.allEffects(permitted)
        case .transaction(let nested): nested.allEffects(permitted)
        }
    }
}

/// The permission that a command requires while authentication is enabled.
enum RequiredPermission: Hashable, Sendable {
    /// None: a member proposes the command itself, and no client can send it.
    case membership
    /// The role root.
    case administration
    /// Permission for each of its key accesses.
    case effects
}
