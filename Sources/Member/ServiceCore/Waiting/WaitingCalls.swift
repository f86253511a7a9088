package import Coordination
internal import MVCC
internal import Replica

/// Why the host ends a wait.
package enum WaitEnd {
    /// The call needs no response.
    case cancelled
    /// Its login has ended, or its user may no longer read its keys.
    case forbidden(RequestError)
    /// An operator has ended it.
    case cleared(RequestError)
    /// This member cannot serve it, and cannot write now. Its client may continue at another member.
    case unable(RequestError)

    package var error: RequestError? {
        switch self {
        case .cancelled: nil
        case .forbidden(let error), .cleared(let error), .unable(let error): error
        }
    }
}

/// The calls that wait at a member for later entries of the log.
package struct WaitingCalls {
    struct Entry {
        let id: RequestID
        let kind: WaitKind
        /// How much it counts for the limit of its kind.
        let amount: Int
        /// Nil while authentication is off.
        let user: UserName?
        /// The login that must keep its permission to read `ranges`.
        let caller: Caller?
        let ranges: [KeyRange]
        let requiresLeader: Bool
        let end: (WaitEnd) -> Void
    }

    private var entries: [RequestID: Entry] = [:]
    private var shares: [WaitKind: FairShare] = [:]

    var count: Int { entries.count }

    /// Sorted, so that the order is the same in every run.
    var ordered: [Entry] { entries.values.sorted { $0.id < $1.id } }

    func share(of kind: WaitKind) -> FairShare { shares[kind] ?? FairShare(limit: kind.limit) }

    mutating func add(_ entry: Entry) {
        entries[entry.id] = entry
        charge(entry.amount, to: entry.kind, of: entry.user)
    }

    mutating func remove(_ id: RequestID) -> Entry? {
        guard !entries.isEmpty, let entry = entries.removeValue(forKey: id) else { return nil }
        charge(-entry.amount, to: entry.kind, of: entry.user)
        return entry
    }

    /// A negative amount gives room back.
    package mutating func charge(_ amount: Int, to kind: WaitKind, of user: UserName?) {
        shares[kind, default: FairShare(limit: kind.limit)].add(amount, of: user)
    }
}
