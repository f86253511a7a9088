internal import Bytes
public import MVCC

/// Frees memory in a table of the state. Members have different limits, so an entry says what goes.
public enum Reclaim: Hashable, Sendable {
    /// A member compacts the registries' keys.
    case registryHistory(before: Revision)
    /// A member removes idle client IDs until they take this much memory with their results, or an entry's share of them.
    case clientIDs(bytesKept: UInt64)
    /// The leader removes named request IDs that have expired, when the entries of clients do not.
    case expiredRequestIDs
    /// An operator empties a table, or removes what one user has in it.
    case clear(Table, of: UserName?)

    public enum Table: UInt8, Hashable, Sendable, CaseIterable {
        case clientIDs = 1
        case requestIDs = 2
        case tokens = 3
        case audit = 4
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
        switch reclaim {
        case .registryHistory(let revision): compactRegistries(before: revision)
        case .clientIDs(let kept): operations.evictClients(toBytes: Int(clamping: kept))
        case .expiredRequestIDs: operations.forget(dueBy: time(at: place), atMost: ClientRequestLimits.evictedMax)
        case .clear(.clientIDs, let user): operations.removeClients(of: user)
        case .clear(.requestIDs, let user): return operations.removeNames(of: user, at: time(at: place))
        case .clear(.tokens, nil): auth.tokens.removeAll()
        case .clear(.tokens, let user?): auth.tokens.removeAll(of: user)
        case .clear(.audit, _): audit.clear(at: time(at: place), revision: revision)
        }
        return nil
    }
}
