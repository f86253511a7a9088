/// The keys of a range at one revision, in ascending order and in pages. Get them with ``HoldfastClient/pages(of:at:keysPerPage:)``.
public struct KeyPages: AsyncSequence, Sendable {
    public typealias Element = [KeyValue]
    public typealias Failure = HoldfastError

    public let revision: Revision
    let range: KeyRange
    let keysPerPage: Int
    let client: HoldfastClient
    /// Keys that are left out.
    var hidden: KeyRange?

    public func makeAsyncIterator() -> Iterator { Iterator(pages: self, rest: range) }

    public struct Iterator: AsyncIteratorProtocol {
        let pages: KeyPages
        /// Nil after the last page.
        var rest: KeyRange?

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> [KeyValue]? {
            while let range = rest {
                var page = try await pages.client.list(range, limit: pages.keysPerPage, at: pages.revision).content
                rest = page.count < pages.keysPerPage ? nil : page.last.map { range.after($0.key) }
                if let hidden = pages.hidden { page.removeAll { hidden.contains($0.key) } }
                if !page.isEmpty { return page }
            }
            return nil
        }
    }
}

extension HoldfastClient {
    /// Reads a range that is too large for one response. A page fails with ``HoldfastError/Code/compacted`` if the revision is gone by then.
    ///
    /// - Parameter revision: nil for the current one.
    public func pages(
        of range: KeyRange, at revision: Revision? = nil, keysPerPage: Int = 256
    ) async throws(HoldfastError) -> KeyPages {
        let revision = if let revision { revision } else { try await currentRevision(readableIn: range) }
        return KeyPages(revision: revision, range: range, keysPerPage: max(1, keysPerPage), client: self)
    }

    /// The revision of a linearizable read that needs no other permission than for the range, and reads at most one key.
    package func currentRevision(readableIn range: KeyRange) async throws(HoldfastError) -> Revision {
        try await count(.key(Key(range.start))).revision
    }
}
