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
            var reader = CommandReader(cursor: ByteCursor(buffer))
            return buffer.first == CommandFormat.Kind.attributed.rawValue ? attributed(&reader) : read(&reader)
        }
    }

    /// The request in an encoded put or transaction without origin, user and conditions; nil for all other bytes.
    static func plainWrite(in command: ArraySlice<UInt8>) -> WriteRequest? {
        command.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            guard let kind = (try? reader.byte()).flatMap(CommandFormat.Kind.init),
                (try? reader.byte()) == CommandFormat.version(of: kind)
            else { return nil }
            let request: WriteRequest? =
                switch kind {
                case .put: try? .put(reader.put())
                case .transaction: try? .transaction(reader.transaction())
                default: nil
                }
            return reader.cursor.isAtEnd ? request : nil
        }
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

    /// Whether an encoded command can take a permission or a login away. Only its kind and its principal are read.
    public static func mayRestrictAccess(_ command: ArraySlice<UInt8>) -> Bool {
        command.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            var kind = try? reader.byte()
            if kind == CommandFormat.Kind.authorised.rawValue {
                guard (try? reader.byte()) != nil, (try? reader.principal()) != nil else { return false }
                kind = try? reader.byte()
            }
            switch kind.flatMap(CommandFormat.Kind.init) {
            // A grant replaces the permission for the same range.
            case .authEnable, .authDeleteUser, .authChangePassword, .authRevokeRole, .authDeleteRole,
                .authGrantPermission, .authRevokePermission:
                return true
            default: return false
            }
        }
    }

    /// Reads a command that ends where the bytes end.
    private static func read(_ reader: inout CommandReader) -> Result<Command, CommandDecodingError> {
        guard let number = try? reader.byte() else { return .failure(.empty) }
        guard let version = try? reader.byte() else { return .failure(.malformed(kind: number)) }
        guard let kind = CommandFormat.Kind(rawValue: number), version == CommandFormat.version(of: kind) else {
            return .failure(.unknown(kind: number, version: version))
        }
        if kind == .authorised { return authorised(&reader) }
        if kind == .conditional { return conditional(&reader) }
        guard let command = try? body(of: kind, &reader), reader.cursor.isAtEnd else {
            return .failure(.malformed(kind: number))
        }
        return .success(command)
    }

    /// An origin can only be the very first part of a client's command, so `read` rejects it.
    private static func attributed(_ reader: inout CommandReader) -> Result<Command, CommandDecodingError> {
        let kind = CommandFormat.Kind.attributed
        let malformed = CommandDecodingError.malformed(kind: kind.rawValue)
        guard (try? reader.byte()) != nil, let version = try? reader.byte() else { return .failure(malformed) }
        guard version == CommandFormat.version(of: kind) else {
            return .failure(.unknown(kind: kind.rawValue, version: version))
        }
        guard let origin = try? WriteOrigin(&reader), !reader.cursor.isAtEnd else { return .failure(malformed) }
        return read(&reader).flatMap {
            $0.requirement == .membership ? .failure(malformed) : .success(.attributed(origin, $0))
        }
    }

    /// A principal can only precede a client's command, and only once.
    private static func authorised(_ reader: inout CommandReader) -> Result<Command, CommandDecodingError> {
        let malformed = CommandDecodingError.malformed(kind: CommandFormat.Kind.authorised.rawValue)
        guard let principal = try? reader.principal(),
            reader.cursor.rest.first != CommandFormat.Kind.authorised.rawValue
        else { return .failure(malformed) }
        switch read(&reader) {
        case .failure(.empty): return .failure(malformed)
        case .failure(let failure): return .failure(failure)
        case .success(let command):
            return command.requirement == .membership ? .failure(malformed) : .success(.authorised(principal, command))
        }
    }

    /// Conditions can only precede commands that may have them, and only once.
    private static func conditional(_ reader: inout CommandReader) -> Result<Command, CommandDecodingError> {
        let malformed = CommandDecodingError.malformed(kind: CommandFormat.Kind.conditional.rawValue)
        guard let conditions = try? Conditions(&reader),
            reader.cursor.rest.first != CommandFormat.Kind.conditional.rawValue,
            reader.cursor.rest.first != CommandFormat.Kind.authorised.rawValue
        else { return .failure(malformed) }
        switch read(&reader) {
        case .failure(.empty): return .failure(malformed)
        case .failure(let failure): return .failure(failure)
        case .success(let command):
            return command.mayHaveConditions ? .success(.conditional(conditions, command)) : .failure(malformed)
        }
    }

    private static func body(
        of kind: CommandFormat.Kind, _ reader: inout CommandReader
    ) throws(CommandReader.Malformed) -> Command {
        switch kind {
        case .put: return .put(try reader.put())
        case .deleteRange: return .deleteRange(try reader.deleteRange())
        case .transaction: return .transaction(try reader.transaction())
        case .compact:
            let revision = Revision(try reader.signed())
            return .compact(Compaction(revision: revision, physical: try reader.flags(1) != 0))
        case .publish: return .publish(try reader.attributes())
        case .raiseFeatureLevel: return .raiseFeatureLevel(try reader.uint32())
        case .pledgeVote: return .pledgeVote(try reader.pledge())
        case .grantLease: return .grantLease(try reader.lease(), try reader.timeToLive())
        case .revokeLease: return .revokeLease(try reader.lease())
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
        case .reclaim: return .policy(.reclaim(try Reclaim(&reader)))
        case .attributed: throw CommandReader.Malformed()
        case .openOperations: return .operation(.open)
        case .closeOperations: return .operation(.close(client: try reader.varint()))
        case .settleOperation:
            let conditions = try Conditions(&reader)
            guard let id = conditions.operation, conditions.fences.isEmpty else { throw CommandReader.Malformed() }
            return .operation(.settle(id))
        case .fence, .hold, .topic, .unique, .partitions:
            let hasTransaction = try reader.flags(1) != 0
            guard let command = try RegistryCommand(kind, &reader) else { throw CommandReader.Malformed() }
            return .registry(command, hasTransaction ? try reader.transaction() : nil)
        case .authorised, .conditional, .authEnable, .authDisable, .authAddUser, .authDeleteUser, .authChangePassword,
            .authGrantRole, .authRevokeRole, .authAddRole, .authDeleteRole, .authGrantPermission, .authRevokePermission,
            .authAuthenticate, .authExtendToken:
            guard let command = try reader.authCommand(of: kind) else { throw CommandReader.Malformed() }
            return .auth(command)
        }
    }
}
