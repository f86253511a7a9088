internal import EtcdAPI
internal import Protobuf

/// The keys of a range at one revision, in ascending order and in pages. Get them with ``HoldfastClient/pages(of:at:keysPerPage:)``.
public struct KeyPages: AsyncSequence, Sendable {
    public typealias Element = [KeyValue]
    public typealias Failure = HoldfastError

    public let revision: Revision
    let range: KeyRange
    var size: PageSize
    let client: HoldfastClient
    /// Keys that are left out.
    var hidden: KeyRange?

    public func makeAsyncIterator() -> Iterator {
        Iterator(pages: self, rest: range, size: size)
    }

    public struct Iterator: AsyncIteratorProtocol {
        let pages: KeyPages
        /// Nil after the last page.
        var rest: KeyRange?
        var size: PageSize

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> [KeyValue]? {
            while let range = rest {
                let read = try await size.page(of: range, at: pages.revision, from: pages.client)
                var page = read.page.content
                rest = read.rest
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
    /// - Parameters:
    ///   - revision: nil for the current one.
    ///   - keysPerPage: a page has fewer keys if their values are too large for one response.
    public func pages(
        of range: KeyRange, at revision: Revision? = nil, keysPerPage: Int = 256
    ) async throws(HoldfastError) -> KeyPages {
        let revision = if let revision { revision } else { try await currentRevision(readableIn: range) }
        return KeyPages(revision: revision, range: range, size: PageSize(keysMax: max(1, keysPerPage)), client: self)
    }

    /// Returns the current revision by a linearizable read. The read needs permission only for this range, and reads at
    /// most one key.
    package func currentRevision(readableIn range: KeyRange) async throws(HoldfastError) -> Revision {
        do throws(HoldfastError) { return try await count(.key(Key(range.start))).revision } catch {
            // The error must recommend a permission for the whole range, not for the one key that was read.
            var error = error
            let keys = absolute(range)
            error.denied?.message = RangeRequest(key: keys.start, rangeEnd: keys.end).encoded()
            throw error
        }
    }
}
