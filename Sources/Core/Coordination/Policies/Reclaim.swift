internal import Bytes
public import MVCC
internal import OldRules

/// Frees memory in a table of the state. Members have different limits, so a log entry names what is removed.
public enum Reclaim: Hashable, Sendable {
    /// A member compacts the registries' keys. A compaction keeps the tombstones of its own revision, so from feature level 6
    /// a member can name the next revision, and the entry makes that.
    case registryHistory(before: Revision)
    /// A member removes idle client IDs until they take this much memory with their results, or an entry's share of them.
    case clientIDs(bytesKept: UInt64)
    /// The leader removes named request IDs that have expired, when the entries of clients do not.
    case expiredRequestIDs
    /// An operator empties a table, or removes what one user has in it.
    case clear(Table, of: UserName?)

    /// The key that an entry writes only to make a new revision.
    public static let revisionKey = SystemKeyspace.prefix + Array("compaction".utf8)

    public enum Table: UInt8, Hashable, Sendable, CaseIterable {
        case clientIDs = 1
        case requestIDs = 2
        case tokens = 3
        case audit = 4
        /// Fences and sequences are keys. For them, the entry has a prefix of their names in place of a user.
        case fences = 5
        case sequences = 6
        case registryHistory = 7
    }

    /// The fences or sequences that fit into the budget of one entry. They cannot be swept later: one may be in use again by then.
    static let keysMax = 20_000

    /// The keys that it deletes; nil for the other tables.
    var keys: KeyRange? {
        switch self {
        case .clear(.fences, let start): .prefix(FenceAdvance.key(of: start?.utf8 ?? []))
        case .clear(.sequences, let start): .prefix(ClaimName.sequenceKey(start?.utf8 ?? []))
        default: nil
        }
    }

    var kind: CommandFormat.Kind {
        if case .clear(let table, _) = self, table.rawValue >= Table.fences.rawValue { .reclaimKeys } else { .reclaim }
    }

    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .registryHistory(let revision):
            bytes.append(1)
            bytes.append(signed: revision.number)
        case .clientIDs(let kept):
            bytes.append(2)
            bytes.appendVarint(kept)
        case .expiredRequestIDs: bytes.append(4)
        case .clear(let table, let user):
            bytes += [3, table.rawValue, user == nil ? 0 : 1]
            if let user { bytes.appendLengthPrefixed(user.utf8) }
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 1: self = .registryHistory(before: Revision(try reader.signed()))
        case 2: self = .clientIDs(bytesKept: try reader.varint())
        case 3:
            guard let table = Table(rawValue: try reader.byte()) else { throw CommandReader.Malformed() }
            self = .clear(table, of: try reader.flags(1) == 0 ? nil : UserName(utf8: try reader.bytes()))
        case 4: self = .expiredRequestIDs
        default: throw CommandReader.Malformed()
        }
    }
}

extension CoordinationState {
    mutating func apply(_ reclaim: Reclaim, at place: Place) -> RegistryError? {
        if case .clear(.tokens, let user) = reclaim {
            tokenClears.add(user)
            recordAccess("ended the tokens of \(user?.utf8.quoted ?? "all users")", at: place)
        }
        switch reclaim {
        case .registryHistory(let revision): compactRegistries(before: revision)
        case .clientIDs(let kept): operations.evictClients(toBytes: Int(clamping: kept))
        case .expiredRequestIDs: operations.forget(dueBy: time(at: place), atMost: ClientRequestLimits.evictedMax)
        case .clear(.clientIDs, let user): operations.removeClients(of: user)
        case .clear(.requestIDs, let user):
            return operations.removeNames(of: user, at: time(at: place), ofAnyExpiry: allows(.removedNamesOfAnyExpiry))
        case .clear(.tokens, nil): auth.tokens.removeAll()
        case .clear(.tokens, let user?): auth.tokens.removeAll(of: user)
        case .clear(.audit, _):
            audit.clear(at: time(at: place), revision: revision, as: allows(.auditRules) ? .clear : nil)
        case .clear(.registryHistory, _): compactRegistries(before: revision)
        case .clear(.fences, _), .clear(.sequences, _): unreachable("keys are deleted by a write")
        }
        return nil
    }

    /// The error if it would delete too many keys for one entry.
    func rejection(of reclaim: Reclaim) -> RegistryError? {
        guard allows(.entryBudget), let keys = reclaim.keys, view.count(keys) > Reclaim.keysMax else { return nil }
        return RegistryError(
            .limit, "one request can clear \(Reclaim.keysMax) names: give a longer beginning of the names",
            current: Int64(Reclaim.keysMax))
    }

    /// The write that the entry makes; nil if it changes no key.
    func operation(of reclaim: Reclaim) -> MVCC.Operation? {
        if let keys = reclaim.keys { return .deleteRange(DeleteRangeOperation(keys)) }
        guard reclaim == .registryHistory(before: revision.next), allows(.revisionForCompaction), !isMigrating else {
            return nil
        }
        return .put(PutOperation(key: Reclaim.revisionKey, value: []))
    }
}
