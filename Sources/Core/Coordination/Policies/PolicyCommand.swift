internal import Bytes
internal import MVCC
internal import OldRules

/// An operator's change of the rules for a part of the store.
public enum PolicyCommand: Equatable, Sendable {
    case audit(AuditSettings)
    /// Sets all limits of a quota. One without limits is deleted.
    case quota(Quota)
    /// Changes some limits of a quota. One without limits is deleted.
    case updateQuota(QuotaUpdate)
    case reclaim(Reclaim)
    case erase(ErasureCommand)
    /// Records who requests a membership change, which the configuration entry does not record. In the audit log the
    /// text follows "asked to".
    case memberRequest([UInt8])

    /// The maximum length of a prefix or a user's name.
    public static let nameBytesMax = 1_024

    /// The kind of entry, which determines the feature level that the command needs.
    var kind: CommandFormat.Kind {
        switch self {
        case .audit, .quota: .policy
        case .updateQuota: .quotaUpdate
        case .reclaim(let reclaim): reclaim.kind
        case .erase: .erase
        case .memberRequest: .memberRequest
        }
    }

    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .audit(let settings):
            bytes.append(1)
            settings.encode(to: &bytes)
        case .quota(let quota):
            bytes.append(2)
            quota.encode(to: &bytes)
        case .updateQuota(let update): update.encode(to: &bytes)
        case .reclaim(let reclaim): reclaim.encode(to: &bytes)
        case .erase(let command): command.encode(to: &bytes)
        case .memberRequest(let text): bytes.appendLengthPrefixed(text)
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 1: self = .audit(try AuditSettings(&reader))
        case 2: self = .quota(try Quota(&reader))
        default: throw CommandReader.Malformed()
        }
    }
}

extension CommandReader {
    /// A prefix of users' keys, or the name of a user.
    mutating func policyName() throws(Malformed) -> [UInt8] {
        guard let name = cursor.readLengthPrefixed(bytesMax: PolicyCommand.nameBytesMax), !SystemKeyspace.contains(name)
        else {
            throw Malformed()
        }
        return name
    }
}

extension CoordinationState {
    mutating func apply(
        _ command: PolicyCommand, at place: Place, about payload: ArraySlice<UInt8>, _ budget: inout Int
    ) -> ApplyProgress {
        if case .reclaim(let reclaim) = command, let operation = operation(of: reclaim) {
            if let error = self.rejection(of: reclaim) { return finish(.rejected(error), at: place, about: payload) }
            var place = place
            place.purpose = .ending([], .policy)
            return change([operation], at: place, &budget)
        }
        let rejection: RegistryError?
        switch command {
        case .audit(let settings):
            rejection = audit.configure(
                settings, at: time(at: place), revision: revision, sparesRecords: allows(.reclaim),
                considersOuter: allows(.nestedAuditRanges))
        case .quota(let quota): return set(quota, at: place, about: payload, &budget)
        case .updateQuota(let update): return set(update.quota(after: quotas), at: place, about: payload, &budget)
        case .reclaim(let reclaim): rejection = apply(reclaim, at: place)
        case .erase(let command): return apply(command, at: place, about: payload, &budget)
        case .memberRequest(let text):
            recordAccess("asked to \(String(decoding: text, as: UTF8.self))", at: place)
            rejection = nil
        }
        return finish(rejection.map(CommandResult.rejected) ?? .policy, at: place, about: payload)
    }
}
