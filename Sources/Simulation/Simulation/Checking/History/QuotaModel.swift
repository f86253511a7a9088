internal import Coordination
internal import MVCC

/// R4: the quotas of prefixes, and their usage by a recount.
struct QuotaModel {
    private var quotas: [Quota]
    /// All that there have been at one time, the first ones first.
    private(set) var versions: [Set<Quota>]

    init(_ state: CoordinationState) { (quotas, versions) = (state.quotas.quotas, [Set(state.quotas.quotas)]) }

    private func quota(setBy command: Command) -> Quota? {
        if case .policy(.quota(let quota)) = command { return quota }
        guard case .policy(.updateQuota(let update)) = command else { return nil }
        var quota = quotas.first { $0.subject == update.subject } ?? Quota(update.subject)
        (quota.keys, quota.bytes) = (update.keys ?? quota.keys, update.bytes ?? quota.bytes)
        quota.writesPerSecond = update.writesPerSecond ?? quota.writesPerSecond
        quota.watchers = update.watchers ?? quota.watchers
        return quota
    }

    /// Returns what is wrong. `keys` has the changes of the command already.
    mutating func record(_ command: Command, _ outcome: Outcome, _ keys: KeyVersions) -> String? {
        if let quota = quota(setBy: command), outcome.result == .success(.policy) {
            quotas.removeAll { $0.subject == quota.subject }
            if quota != Quota(quota.subject) { quotas.append(quota) }
            versions.append(Set(quotas))
        }
        if outcome.isOverQuota {
            let puts = Self.puts(of: command)
            return quotas.contains { mayExceed($0, with: puts, keys) }
                ? nil : "rejects a write that fits into all quotas"
        }
        // The marks of queues pass, so that a full queue can be emptied.
        let grown = outcome.changes.filter { $0.kind == .put && !Self.isMark($0.current.key) }
        for quota in quotas where !quota.isOfUser && grown.contains(where: { $0.current.key.starts(with: quota.name) })
        {
            let (before, after) = (Self.usage(quota, keys, at: keys.last - 1), Self.usage(quota, keys, at: keys.last))
            let marks =
                outcome.changes.filter { $0.kind == .put && Self.isMark($0.current.key) }.map(\.current)
                + standIns(below: quota.name, keys)
            let (keyCount, bytes) = (
                after.keys - marks.count, after.bytes - marks.reduce(0) { $0 + $1.key.count + $1.value.count }
            )
            if (quota.keys > 0 && keyCount > max(before.keys, Int(quota.keys)))
                || (quota.bytes > 0 && bytes > max(before.bytes, Int(quota.bytes)))
            {
                return "takes \(quota) of \(quota.keys) keys and \(quota.bytes) bytes to \(after)"
            }
        }
        return nil
    }

    /// Those that the entry has created after its quotas were checked. They pass, because a lock must not be held twice.
    private func standIns(below prefix: [UInt8], _ keys: KeyVersions) -> [KeyValue] {
        keys.changes(at: keys.last - 1).filter { $0.kind == .put }.map(\.current)
            .filter { $0.key.starts(with: prefix) && StandIn(key: $0.key) != nil }
    }

    static func usage(_ quota: Quota, _ keys: KeyVersions, at revision: Int64) -> (keys: Int, bytes: Int) {
        let all = keys.list(.prefix(quota.name), at: revision)
        return (all.count, all.reduce(0) { $0 + $1.key.count + $1.value.count })
    }

    /// A write is rejected before its branch is known, so the puts of all branches count.
    private func mayExceed(_ quota: Quota, with puts: [PutOperation], _ keys: KeyVersions) -> Bool {
        guard !quota.isOfUser else { return false }
        var added = (keys: 0, bytes: 0)
        for put in puts where put.key.starts(with: quota.name) {
            let old = keys[put.key, at: keys.last]
            added.keys += old == nil ? 1 : 0
            added.bytes += old.map { max(0, put.value.count - $0.value.count) } ?? put.key.count + put.value.count
        }
        let used = Self.usage(quota, keys, at: keys.last)
        return (quota.keys > 0 && added.keys > 0 && used.keys + added.keys > quota.keys)
            || (quota.bytes > 0 && added.bytes > 0 && used.bytes + added.bytes > quota.bytes)
    }

    private static func isMark(_ key: [UInt8]) -> Bool {
        [".taken/", ".attempts/"].contains { key.firstRange(of: $0.utf8) != nil }
    }

    private static func puts(of command: Command) -> [PutOperation] {
        switch command {
        case .put(let put): [put]
        case .transaction(let transaction), .registry(_, let transaction?): puts(of: transaction)
        default: []
        }
    }

    private static func puts(of transaction: Transaction) -> [PutOperation] {
        (transaction.success + transaction.failure).flatMap { operation in
            switch operation {
            case .put(let put): [put]
            case .transaction(let nested): puts(of: nested)
            case .range, .deleteRange: [PutOperation]()
            }
        }
    }
}
