internal import Bytes
internal import MVCC

/// The kind under which the log stores each command of a feature.
extension AuthCommand {
    var kind: CommandFormat.Kind {
        switch self {
        case .enable: .authEnable
        case .disable: .authDisable
        case .addUser: .authAddUser
        case .deleteUser: .authDeleteUser
        case .changePassword: .authChangePassword
        case .grantRole: .authGrantRole
        case .revokeRole: .authRevokeRole
        case .addRole: .authAddRole
        case .deleteRole: .authDeleteRole
        case .grantPermission: .authGrantPermission
        case .revokePermission: .authRevokePermission
        case .authenticate: .authAuthenticate
        case .extendToken: .authExtendToken
        case .revokeCertificate: .revokeCertificate
        case .acceptCertificate: .acceptCertificate
        case .noteCertificate: .noteCertificate
        }
    }
}

extension FencedLockCommand {
    var kind: CommandFormat.Kind {
        switch self {
        case .acquire, .release: .hold
        case .keep: .keepLock
        case .take, .leave, .clearElection: .oneLock
        }
    }
}

extension UniqueCommand {
    /// The kind of entry, which determines the feature level that the command needs.
    var kind: CommandFormat.Kind {
        switch self {
        case .change(let steps), .submit(let steps, _):
            steps.contains(where: \.isOfNameRules)
                ? .nameRules : steps.contains { !$0.lookalikes.isEmpty } ? .unicodeNames : .unique
        case .define(let definition):
            definition.namespace.policy.steps.isDisjoint(with: [.unicode, .lookalike]) ? .unique : .unicodeNames
        case .index: .unicodeNames
        case .update: .namespaceUpdate
        case .allocate, .standStill: .unique
        case .redefine, .resume, .convert, .remove: .nameRules
        }
    }
}

extension PartitionCommand {
    /// It determines the feature level that the command needs.
    var kind: CommandFormat.Kind {
        switch action {
        case _ where consumes != nil: .consumerJoin
        case .configure(let settings): settings.assignor == .load ? .partitionLoad : .partitions
        case .join(let member, _) where !member.process.isEmpty, .succeed(let member, _) where !member.process.isEmpty:
            .partitionUpdate
        case .join(let member, _):
            member.isAway ? .partitionSuccessor : member.knowsRanges ? .partitionLoad : .partitions
        case .update: .partitionUpdate
        case .succeed: .partitionSuccessor
        case .propose: .partitionLoad
        case .remove, .release, .leave, .decide: .partitions
        }
    }
}

extension CommandReader {
    /// Reads the body of a command that is an ``AuthCommand``; nil for other kinds.
    mutating func authCommand(of kind: CommandFormat.Kind) throws(Malformed) -> AuthCommand? {
        switch kind {
        case .authEnable: return .enable
        case .authDisable: return .disable
        case .authAddUser: return .addUser(try userName(), try credential())
        case .authDeleteUser: return .deleteUser(try userName())
        case .authChangePassword: return .changePassword(try userName(), hash: try bytes())
        case .authGrantRole:
            let user = try userName()
            return .grantRole(try roleName(), to: user)
        case .authRevokeRole:
            let user = try userName()
            return .revokeRole(try roleName(), from: user)
        case .authAddRole: return .addRole(try roleName())
        case .authDeleteRole: return .deleteRole(try roleName())
        case .authGrantPermission:
            let role = try roleName()
            return .grantPermission(try permission(), to: role)
        case .authRevokePermission:
            let role = try roleName()
            return .revokePermission(try range(), from: role)
        case .authAuthenticate:
            let (user, checked) = (try userName(), AuthRevision(try varint()))
            guard try flags(1) != 0 else { return .authenticate(user, checkedAt: checked, nil) }
            return .authenticate(
                user, checkedAt: checked, AuthCommand.NewToken(digest: try digest(), lifetime: try varint()))
        case .authExtendToken: return .extendToken(try digest())
        case .revokeCertificate: return .revokeCertificate(try UserCertificate(&self))
        case .acceptCertificate: return .acceptCertificate(try UserCertificate(&self))
        case .noteCertificate: return .noteCertificate(try UserCertificate(&self))
        case .pledgeVote, .certified, .memberRequest, .key: return nil
        case .put, .deleteRange, .transaction, .compact, .publish, .raiseFeatureLevel, .authorised, .grantLease,
            .revokeLease, .renewLeases, .expireLeases, .deferLeases, .stamp, .timeOfDay, .batch, .alarm, .checkpoint,
            .compareStates,
            .compactByItself, .conditional, .openOperations, .closeOperations, .settleOperation, .migration, .policy,
            .attributed, .reclaim, .fence,
            .hold, .topic, .consumerJoin, .batchCommit, .erase, .eraseMessage,
            .unique:
            return nil
        case .partitions, .unicodeNames, .partitionLoad, .keepLock, .partitionSuccessor, .nameRules, .reclaimKeys,
            .topicUpdate, .partitionUpdate, .quotaUpdate, .namespaceUpdate, .breakLease, .oneLock, .deadline:
            return nil
        }
    }
}
