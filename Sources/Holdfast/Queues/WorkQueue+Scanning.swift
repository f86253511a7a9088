#if Mutations
    internal import Mutations
#endif

/// Reads the keys of one queue. Those of queues whose names continue its name with a slash lie between them.
extension WorkQueue {
    private static let pageKeysMax = 10_000

    /// The items of such a queue would be the records of another.
    func checkName() throws(HoldfastError) {
        for suffix in [".taken", ".attempts", ".failed"]
        where name.bytes.reversed().starts(with: suffix.utf8.reversed()) {
            throw HoldfastError(.invalidArgument, .notApplied, "the name of a queue cannot end with \(suffix)")
        }
    }

    /// Nil for a key of another queue.
    static func id(in key: Key, below prefix: Key) -> [UInt8]? {
        let id = key.bytes.dropFirst(prefix.bytes.count)
        guard id.contains(UInt8(ascii: "/")) else { return Array(id) }
        #if Mutations
            if hasMutation(.queueReadsNestedQueues) { return Array(id) }
        #endif
        return nil
    }

    /// Passes this queue's keys below a prefix to `body`, page by page and in order. Returns the revision of the first page.
    ///
    /// - Parameter revision: if nil, each page is current.
    @discardableResult
    func scan(
        _ prefix: Key, atMost count: Int = .max, at revision: Revision? = nil, withValues: Bool = false,
        _ body: ([(id: [UInt8], value: Value)]) -> Void
    ) async throws(HoldfastError) -> Revision {
        try checkName()
        var (range, left) = (KeyRange.prefix(prefix), count)
        var first: Revision?
        while true {
            let limit = min(left, Self.pageKeysMax)
            let page = try await client.list(range, limit: limit, at: revision, withValues: withValues)
            let own = page.content.compactMap { found in Self.id(in: found.key, below: prefix).map { ($0, found.value) }
            }
            body(own)
            (left, first) = (left - own.count, first ?? page.revision)
            guard left > 0, page.content.count == limit, let last = page.content.last?.key.bytes else {
                return first ?? page.revision
            }
            // Another queue is skipped as a whole.
            let slash = last[prefix.bytes.count...].firstIndex(of: UInt8(ascii: "/"))
            range = KeyRange(start: slash.map { last[..<$0] + [UInt8(ascii: "/") + 1] } ?? last + [0], end: range.end)
        }
    }
}
