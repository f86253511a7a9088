internal import EtcdAPI
internal import HoldfastAPI

extension WorkQueue {
    /// Counts the items. A large queue is counted in pages, each at the revision of its own time. Each item counts once.
    public func status() async throws(HoldfastError) -> QueueStatus {
        var status = QueueStatus(waiting: 0, taken: 0, failed: 0)
        var start: [UInt8] = []
        repeat {
            let page = try await client.read(.queuesStatus, try pageRequest(from: start))
            status.waiting += Int(clamping: page.waiting)
            status.taken += Int(clamping: page.taken)
            status.failed += Int(clamping: page.failed)
            status.otherKeys += Int(clamping: page.otherKeys)
            status.firstOtherKeys += page.firstOtherKeys.prefix(10 - status.firstOtherKeys.count).map(relativeKey)
            start = page.next
        } while !start.isEmpty
        return status
    }

    /// Returns the first key below `NAME/` that is not an item, if there is one in the first page of the queue, or in
    /// the first page after its items.
    package func firstOtherKey() async throws(HoldfastError) -> Key? {
        for start in [[], ItemID.newRange.end] {
            let page = try await client.read(.queuesStatus, try pageRequest(from: start))
            let key = page.firstOtherKeys.map(relativeKey).first { $0.bytes.starts(with: items.bytes) }
            if key != nil || page.next.isEmpty { return key }
        }
        return nil
    }

    func pageRequest(from start: [UInt8]) throws(HoldfastError) -> QueuePageRequest {
        try checkName()
        var request = QueuePageRequest()
        request.queue = client.absolute(name).bytes
        request.ownIDs = hasOwnIDs
        request.from = start
        return request
    }

    /// The key of a response without the client's prefix.
    func relativeKey(_ key: [UInt8]) -> Key { Key(Array(key.dropFirst(client.prefix.utf8.count))) }
}
