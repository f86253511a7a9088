internal import Bytes
internal import MVCC

/// Each registry has its own kind of entry, and encodes the rest of it itself.
extension RegistryCommand {
    var kind: CommandFormat.Kind {
        switch self {
        case .key: .key
        case .fence: .fence
        case .hold(let command): command.kind
        case .topic(.update): .topicUpdate
        case .topic(.erase): .eraseMessage
        case .topic(.commit(let commit)) where commit.first != nil: .batchCommit
        case .topic: .topic
        case .unique(let command): command.kind
        case .partitions(let command): command.kind
        case .deadline: .deadline
        }
    }

    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .key(let command): command.encode(to: &bytes)
        case .fence(let advance):
            bytes.appendLengthPrefixed(advance.resource)
            bytes.append(signed: advance.token)
        case .hold(let command): command.encode(to: &bytes)
        case .topic(let command): command.encode(to: &bytes)
        case .unique(let command): command.encode(to: &bytes)
        case .partitions(let command): command.encode(to: &bytes)
        case .deadline(let command): command.encode(to: &bytes)
        }
    }

    /// Nil for kinds that do not belong to a registry.
    init?(_ kind: CommandFormat.Kind, _ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch kind {
        case .key: self = .key(try KeyCommand(&reader))
        case .fence: self = .fence(FenceAdvance(resource: try reader.bytes(), token: try reader.signed()))
        case .deadline: self = .deadline(try DeadlineCommand(&reader))
        case .hold, .keepLock, .oneLock: self = .hold(try FencedLockCommand(&reader))
        case .topic, .topicUpdate, .batchCommit, .eraseMessage: self = .topic(try TopicCommand(&reader))
        case .unique, .unicodeNames, .nameRules, .namespaceUpdate: self = .unique(try UniqueCommand(&reader))
        case .partitions, .partitionLoad, .partitionSuccessor, .partitionUpdate, .consumerJoin:
            self = .partitions(try PartitionCommand(&reader))
        default: return nil
        }
        guard self.kind == kind else { return nil }
    }

    /// The key for the permission check: a user who may write this key may send the command.
    var subject: [UInt8] {
        switch self {
        case .key(let command): command.key
        case .fence(let advance): FenceAdvance.key(of: advance.resource)
        case .hold(let command): command.names.first?.range.key ?? []
        case .deadline: Recovery.key
        case .topic(let command): command.subject
        case .unique(let command): command.subject
        case .partitions(let command): command.subject
        }
    }

    /// Commands that affect several keys need permission for each of them, and those that take a lease need permission for the lease.
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        func mayWrite() -> Bool { permitted(.writes(KeyRange(key: subject))) }
        return switch self {
        case .key(let command): command.allEffects(permitted)
        case .unique(let command): command.allEffects(permitted)
        case .hold(let command): command.allEffects(permitted)
        case .partitions(let command):
            mayWrite() && (command.lease.map { permitted(.attaches($0)) } ?? true)
                && (command.consumes.map { permitted(.reads($0.topic.consumers)) } ?? true)
        case .fence, .topic, .deadline: mayWrite()
        }
    }
}

extension FencedLockCommand {
    fileprivate func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        let mayUseAll = names.allSatisfy { name in
            switch name {
            case .lock(let queue): permitted(.writes(KeyRange(key: queue.prefix)))
            case .election(let queue): permitted(.reads(queue.range)) && permitted(.writes(queue.range))
            }
        }
        return mayUseAll && (entering.map { permitted(.attaches($0.lease)) } ?? true)
    }
}

/// Encodes results, which are stored for retries.
extension RegistryOutput {
    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .key(let result):
            bytes.append(CommandFormat.Kind.key.rawValue)
            result.encode(to: &bytes)
        case .fence(let token):
            bytes.append(CommandFormat.Kind.fence.rawValue)
            bytes.append(signed: token)
        case .hold(let result):
            bytes.append(CommandFormat.Kind.hold.rawValue)
            result.encode(to: &bytes)
        case .topic(let result):
            bytes.append(CommandFormat.Kind.topic.rawValue)
            result.encode(to: &bytes)
        case .unique(let result):
            bytes.append(CommandFormat.Kind.unique.rawValue)
            result.encode(to: &bytes)
        case .partitions(let member):
            bytes.append(CommandFormat.Kind.partitions.rawValue)
            bytes.append(signed: member.number)
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch CommandFormat.Kind(rawValue: try reader.byte()) {
        case .key: self = .key(try KeyResult(&reader))
        case .fence: self = .fence(try reader.signed())
        case .hold: self = .hold(try FencedLockResult(&reader))
        case .topic: self = .topic(try TopicResult(&reader))
        case .unique: self = .unique(try UniqueResult(&reader))
        case .partitions: self = .partitions(Revision(try reader.signed()))
        default: throw CommandReader.Malformed()
        }
    }
}
