internal import EtcdAPI
internal import HoldfastAPI

/// An item that has used all its attempts.
public struct FailedItem: Hashable, Sendable {
    public let id: String
    public let value: Value
    /// Why the last attempt failed.
    public let reason: String
    fileprivate let storedID: [UInt8]
    /// The revision of the failure. It distinguishes this item from a newer one with the same ID that fails later.
    fileprivate let revision: Int64

    fileprivate init(_ listed: ListedFailure) {
        id = ItemID.text(of: listed.id)
        value = Value(listed.value)
        reason = Value(listed.reason).description
        storedID = listed.id
        revision = listed.revision
    }
}

extension WorkQueue {
    /// Returns the oldest of the items that have used all their attempts.
    public func failedItems(limit: Int = 100) async throws(HoldfastError) -> [FailedItem] {
        let limit = max(1, limit)
        var request = try pageRequest(from: [])
        var items: [FailedItem] = []
        repeat {
            request.limit = UInt64(limit - items.count)
            let page = try await client.read(.queuesFailed, request)
            items += page.items.map(FailedItem.init)
            request.from = page.next
        } while !request.from.isEmpty && items.count < limit
        return items
    }

    /// Puts a failed item back, with all its attempts. Returns false if it is not among the failed items, or has failed again since it was listed.
    @discardableResult
    public func retry(_ item: FailedItem) async throws(HoldfastError) -> Bool {
        try await remove(item.storedID, failedAt: item.revision, discards: false)
    }

    /// Deletes a failed item. Returns false if it is not among the failed items, or has failed again since it was listed.
    @discardableResult
    public func discard(_ item: FailedItem) async throws(HoldfastError) -> Bool {
        try await remove(item.storedID, failedAt: item.revision, discards: true)
    }

    /// Retries or discards each failed item once, even if running workers make retried items fail again meanwhile.
    /// Then the member deletes the records that no worker would visit again.
    ///
    /// - Parameter progress: gets the number of items so far.
    package func removeFailed(retrying: Bool, progress: (Int) -> Void = { _ in }) async throws(HoldfastError) {
        var request = try pageRequest(from: [])
        var count = 0
        repeat {
            let page = try await client.read(.queuesFailed, request)
            for item in page.items {
                _ = try await remove(item.id, failedAt: 0, discards: !retrying)
                count += 1
                progress(count)
            }
            request.from = page.next
        } while !request.from.isEmpty
        var cleaning = CleanQueueRequest()
        cleaning.queue = request.queue
        cleaning.ownIDs = hasOwnIDs
        cleaning.marks = retrying
        _ = try await client.write(.queuesClean, cleaning)
    }

    /// - Parameter revision: 0 for any failure with this ID.
    private func remove(_ id: [UInt8], failedAt revision: Int64, discards: Bool) async throws(HoldfastError) -> Bool {
        var request = RetryItemRequest()
        request.queue = client.absolute(name).bytes
        request.id = id
        request.revision = revision
        request.discard = discards
        return try await client.write(.queuesRetry, request).succeeded
    }
}
