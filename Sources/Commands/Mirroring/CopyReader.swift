internal import EtcdAPI
package import Holdfast
package import HoldfastAPI

/// Reads a mirror's copy in pages, to compare it with the first site.
///
/// The copy has no history, so each page is of the revision that the mirror has reached by then.
package struct CopyReader {
    package struct Page {
        package var keys: [MigrationKey]
        /// The part of the requested range that the page covers.
        package var range: Holdfast.KeyRange
        /// Nil after the last page.
        package var rest: Holdfast.KeyRange?
        /// A revision of the first site.
        package var revision: Int64
    }

    /// The ranges that are mirrored.
    package let ranges: [Holdfast.KeyRange]
    /// Its reads fail unless the first site continues the copy.
    package let firstSite: HoldfastClient
    private let secondSite: HoldfastClient
    private let copy: MigrationResponse

    /// Fails unless `second` has a complete copy of `first`.
    package init(of second: HoldfastClient, from first: HoldfastClient) async throws {
        (secondSite, copy) = (second, try await SecondSite(second).status())
        guard copy.revision > 0 else { throw MirrorError("the first copy is not complete") }
        let source = MirrorSource(first, prefix: copy.prefix)
        do { try await source.resume(copy) } catch let error as HoldfastError where error.isOfOtherHistory {
            throw MirrorError.sourceDiffers
        }
        (ranges, firstSite) = (MirrorSource.ranges(withPrefix: copy.prefix), source.client)
    }

    /// The first keys of a range.
    package func page(of range: Holdfast.KeyRange) async throws -> Page {
        var request = MigrationKeysRequest()
        (request.key, request.rangeEnd) = range.bounds
        let response: MigrationKeysResponse = try await secondSite.ask(.migrationKeys, request)
        guard let now = response.status, now.source == copy.source, now.prefix == copy.prefix else {
            throw MirrorError("the second site has another copy now")
        }
        var page = Page(keys: response.keys, range: range, revision: now.revision)
        guard !response.next.isEmpty else { return page }
        let next = Key(response.next)
        page.range = .range(Key(request.key)..<next)
        page.rest = request.rangeEnd == [0] ? .from(next) : .range(next..<Key(request.rangeEnd))
        return page
    }
}
