internal import EtcdAPI
internal import HoldfastAPI
internal import Synchronization

/// Keys below the name of a queue that Holdfast has not put there. They may be an application's settings, so they are left alone.
extension WorkQueue {
    /// The same queue for producers that write `NAME/ID` themselves: every key directly below `NAME/` is an item, unless it has a lease.
    ///
    /// It needs permission for the whole prefix `NAME/`.
    public func withOwnIDs() -> WorkQueue {
        WorkQueue(name: name, client: client, hasOwnIDs: true, mayUseService: mayUseService)
    }

    /// Whether the key would be an item only with ``withOwnIDs()``.
    func isOther(_ found: KeyValue, below prefix: Key) -> Bool {
        found.lease == nil && Self.id(in: found.key, below: prefix).map { !isItemID($0) } == true
    }

    /// Returns the first key that is not an item, if there is one in the first pages before or after the items. Unlike
    /// ``status()``, it does not read the items.
    package func firstOtherKey() async throws(HoldfastError) -> Key? {
        guard !hasOwnIDs else { return nil }
        let sides = [
            KeyRange(start: items.bytes, end: items.bytes + ItemID.newRange.start),
            KeyRange(start: items.bytes + ItemID.newRange.end, end: KeyRange.prefix(items).end),
        ]
        for side in sides {
            var start = side.start
            for _ in 0..<Self.otherPagesMax {
                let range = KeyRange(start: start, end: side.end)
                let page = try await client.list(range, limit: Self.otherPageKeys, withValues: false).content
                if let other = page.first(where: { isOther($0, below: items) }) { return other.key }
                guard page.count == Self.otherPageKeys, let last = page.last else { break }
                start = items.bytes + QueueLayout.successor(of: last.key.bytes.dropFirst(items.bytes.count))
            }
        }
        return nil
    }

    private static let (otherPagesMax, otherPageKeys) = (16, 100)

    /// Reports once if there is a key that is not an item. It does nothing for a user who may read only the items.
    func lookForOtherKey() async {
        guard !hints.hasReportedOtherKey.load(ordering: .relaxed), !hints.isConfined.load(ordering: .relaxed) else {
            return
        }
        if let key = try? await firstOtherKey() { report(otherKey: key) }
    }

    func report(otherKey key: Key) {
        guard !hints.hasReportedOtherKey.exchange(true, ordering: .relaxed) else { return }
        client.configuration.log(
            .warning,
            "a key that was not put into the queue is left alone. If such keys are items, use --own-ids, or withOwnIDs() in Swift",
            ["queue": "\(name)", "key": ItemKeys.text(of: Array(key.bytes.prefix(items.bytes.count + 200)))])
    }
}
