internal import Bytes
public import MVCC

extension Command {
    /// The command; nil if the bytes are not a command that this release knows.
    public init?(decoding bytes: [UInt8]) {
        guard case .success(let command) = Command.decode(bytes[...]) else { return nil }
        self = command
    }

    /// The command, or the error in the bytes.
    public static func decode(_ bytes: ArraySlice<UInt8>) -> Result<Command, CommandDecodingError> {
        bytes.withUnsafeBytes { buffer in
            Result { () throws(CommandDecodingError) in try CommandEnvelope(decoding: buffer).nested }
        }
    }

    public static func isDecodable(_ bytes: ArraySlice<UInt8>) -> Bool {
        bytes.withUnsafeBytes { (try? CommandEnvelope(decoding: $0)) != nil }
    }

    /// The leases that an encoded command renews. Of other commands only the first byte is read.
    public static func leasesRenewed(by command: ArraySlice<UInt8>) -> [LeaseID] {
        guard command.first == CommandFormat.Kind.renewLeases.rawValue,
            case .success(.renewLeases(let leases)) = decode(command)
        else { return [] }
        return leases
    }

    /// The feature level that an encoded command raises the cluster to. Of other commands only the first byte is read.
    public static func featureLevelRaised(by command: ArraySlice<UInt8>) -> UInt32? {
        guard command.first == CommandFormat.Kind.raiseFeatureLevel.rawValue,
            case .success(.raiseFeatureLevel(let level)) = decode(command)
        else { return nil }
        return level
    }

    /// Whether an encoded command can take a permission or a login away. Only its kind and what precedes it are read.
    public static func mayRestrictAccess(_ command: ArraySlice<UInt8>) -> Bool {
        command.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            while let kind = (try? reader.byte()).flatMap(CommandFormat.Kind.init) {
                switch kind {
                // A grant replaces the permission for the same range.
                case .authEnable, .authDeleteUser, .authChangePassword, .authRevokeRole, .authDeleteRole,
                    .authGrantPermission, .authRevokePermission, .revokeCertificate:
                    return true
                default: guard (try? reader.byte()) != nil, reader.skipsToCommand(behind: kind) else { return false }
                }
            }
            return false
        }
    }

    static func body(
        of kind: CommandFormat.Kind, _ reader: inout CommandReader, reusing fields: inout ReusedFields
    ) throws(CommandReader.Malformed) -> Command {
        switch kind {
        case .put: return .put(try reader.put(reusing: &fields.arrays))
        case .deleteRange: return .deleteRange(try reader.deleteRange(reusing: &fields.arrays))
        case .transaction: return .transaction(try reader.transaction(reusing: &fields))
        case .compact:
            let revision = Revision(try reader.signed())
            return .compact(Compaction(revision: revision, physical: try reader.flags(1) != 0))
        case .publish: return .publish(try reader.attributes())
        case .raiseFeatureLevel: return .raiseFeatureLevel(try reader.uint32())
        case .pledgeVote: return .pledgeVote(try reader.pledge())
        case .grantLease: return .grantLease(try reader.lease(), try reader.timeToLive())
        case .revokeLease: return .revokeLease(try reader.lease())
        case .breakLease: return .breakLease(try reader.lease())
        case .renewLeases: return .renewLeases(try reader.leases())
        case .expireLeases: return .expireLeases(try reader.expiry())
        case .deferLeases: return .deferLeases(try reader.deferral())
        case .stamp: return .stamp
        case .timeOfDay: return .timeOfDay(try TimeOfDay(&reader))
        case .compactByItself: return .compactByItself(Compaction(revision: Revision(try reader.signed())))
        case .checkpoint:
            return .checkpoint(
                Checkpoint(round: try reader.varint(), key: try reader.bytes(), bytes: try reader.varint()))
        case .compareStates:
            let (index, voters) = (try reader.varint(), try reader.uint32())
            return .compareStates(
                CheckpointResult(
                    index: index, voters: voters, values: try reader.checkpointValues(),
                    others: try reader.checkpointValues()))
        case .alarm:
            let flags = try reader.flags(3)
            return .alarm(AlarmChange(try reader.alarm(), isRaised: flags & 1 != 0, isOwn: flags & 2 != 0))
        case .migration: return .migration(try MigrationCommand(&reader))
        case .policy: return .policy(try PolicyCommand(&reader))
        case .quotaUpdate: return .policy(.updateQuota(try QuotaUpdate(&reader)))
        case .erase: return .policy(.erase(try ErasureCommand(&reader)))
        case .memberRequest: return .policy(.memberRequest(try reader.bytes()))
        case .reclaim, .reclaimKeys:
            let reclaim = try Reclaim(&reader)
            guard reclaim.kind == kind else { throw CommandReader.Malformed() }
            return .policy(.reclaim(reclaim))
        case .attributed, .batch: throw CommandReader.Malformed()
        case .openOperations: return .operation(.open)
        case .closeOperations: return .operation(.close(client: try reader.varint()))
        case .settleOperation:
            let conditions = try Conditions(&reader)
            guard let id = conditions.operation, conditions.fences.isEmpty else { throw CommandReader.Malformed() }
            return .operation(.settle(id))
        case .fence, .hold, .topic, .unique, .partitions, .unicodeNames, .partitionLoad, .keepLock, .partitionSuccessor,
            .consumerJoin, .batchCommit, .key, .eraseMessage,
            .nameRules, .topicUpdate, .partitionUpdate, .namespaceUpdate, .oneLock, .deadline:
            let hasTransaction = try reader.flags(1) != 0
            guard let command = try RegistryCommand(kind, &reader) else { throw CommandReader.Malformed() }
            var own = ReusedFields()
            return .registry(command, hasTransaction ? try reader.transaction(reusing: &own) : nil)
        case .authorised, .conditional, .authEnable, .authDisable, .authAddUser, .authDeleteUser, .authChangePassword,
            .authGrantRole, .authRevokeRole, .authAddRole, .authDeleteRole, .authGrantPermission, .authRevokePermission,
            .authAuthenticate, .authExtendToken, .certified, .revokeCertificate, .acceptCertificate, .noteCertificate:
            guard let command = try reader.authCommand(of: kind) else { throw CommandReader.Malformed() }
            return .auth(command)
        }
    }
}
