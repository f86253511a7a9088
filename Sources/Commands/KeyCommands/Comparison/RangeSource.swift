package import Holdfast

/// One side of a comparison: keys in ascending order, in pages of a limited size.
package protocol RangeSource {
    /// Nil at the end.
    mutating func nextPage() async throws -> [RangeEntry]?
}

extension RangeComparison {
    /// Reads both sources to their ends, and returns the counts.
    ///
    /// - Parameter body: is called after each page, with the new differences, which may be none, and the counts so far.
    /// - Throws: ``OrderError``, and the errors of the sources and of `body`.
    @discardableResult
    package func run(
        expected: any RangeSource, actual: any RangeSource, _ body: ([RangeDifference], Counts) async throws -> Void
    ) async throws -> Counts {
        var (comparison, expected, actual) = (self, expected, actual)
        while let side = comparison.needs {
            try Task.checkCancellation()
            let page = side == .expected ? try await expected.nextPage() : try await actual.nextPage()
            let differences = try comparison.receive(page, of: side)
            try await body(differences, comparison.counts)
        }
        return comparison.counts
    }
}

/// The keys of a cluster's range. A page fails with the code `compacted` if its revision is gone by then.
package struct ClusterRange: RangeSource {
    private let client: HoldfastClient
    private let revision: Revision?
    /// The ranges that have not been read, in ascending order.
    private var rest: [KeyRange]
    private var size = PageSize(keys: 16, keysMax: 16_384, bytes: 2 << 20)

    /// - Parameters:
    ///   - ranges: in ascending order, without overlaps.
    ///   - revision: nil to read each page at the newest revision.
    init(_ ranges: [KeyRange], at revision: Revision?, of client: HoldfastClient) {
        (rest, self.revision, self.client) = (ranges, revision, client)
    }

    package init(_ range: KeyRange, at revision: Revision?, of client: HoldfastClient) {
        self.init([range], at: revision, of: client)
    }

    package mutating func nextPage() async throws -> [RangeEntry]? {
        guard let range = rest.first else { return nil }
        let read = try await size.page(of: range, at: revision, from: client)
        if let next = read.rest { rest[0] = next } else { rest.removeFirst() }
        return read.page.content.map(RangeEntry.init)
    }
}

extension RangeEntry {
    init(_ keyValue: KeyValue) {
        self.init(
            key: keyValue.key.bytes, value: keyValue.value.bytes, modified: keyValue.modified.number,
            lease: keyValue.lease?.number ?? 0)
    }
}
