package import CommandCore
internal import Holdfast
internal import HoldfastAPI
package import Mirroring

/// `mirror verify`: compares each page of the copy with the first site's keys at the revision of that page.
package struct MirrorVerification {
    private struct CopiedKeys: RangeSource {
        var page: [RangeEntry]?

        mutating func nextPage() -> [RangeEntry]? { page.take() }
    }

    /// A compaction may pass a page before it is compared. A mirror that runs has a later revision soon.
    private static let attemptsMax = 6
    private static let pause = Duration.milliseconds(500)

    private let copy: CopyReader
    private var output: Verification
    private var keys = 0
    private var lowestRevision = Int64.max

    package init(of copy: CopyReader, _ context: CommandContext) { (self.copy, output) = (copy, Verification(context)) }

    package mutating func run() async throws -> ExitCode {
        for range in copy.ranges {
            var (rest, attempts) = (Optional(range), 1)
            while let next = rest {
                do {
                    try await comparePage(of: next, rest: &rest)
                    attempts = 1
                } catch let error as HoldfastError where error.code == .compacted {
                    guard attempts < Self.attemptsMax else {
                        throw CommandError(
                            "cannot compare: the first site has compacted the mirror's revision. Let `holdfast mirror start` catch up",
                            cause: error)
                    }
                    attempts += 1
                    try await HoldfastClock().sleep(for: Self.pause)
                }
            }
        }
        return try output.finish(keys: keys, at: lowestRevision)
    }

    /// - Parameter rest: becomes what is left to compare, also after an error, so that no key is printed twice.
    private mutating func comparePage(of range: KeyRange, rest: inout KeyRange?) async throws {
        let page = try await copy.page(of: range)
        lowestRevision = min(lowestRevision, page.revision)
        let copied = page.keys.map {
            RangeEntry(key: $0.key, value: $0.value, modified: $0.modRevision, lease: $0.lease)
        }
        let (before, first) = (keys, original(of: page))
        let counts = try await RangeComparison(isSame: { $0 == $1 }).run(
            expected: first, actual: CopiedKeys(page: copied)
        ) {
            found, counts in
            try output.report(found, afterKeys: before + counts.keys)
            guard let last = found.last?.key else { return }
            rest = range.after(Key(last))
            keys = before + counts.missing + copied.count { !last.lexicographicallyPrecedes($0.key) }
        }
        (keys, rest) = (before + counts.keys, page.rest)
    }

    private func original(of page: CopyReader.Page) -> ClusterRange {
        return ClusterRange(page.range, at: Revision(page.revision), of: copy.firstSite)
    }
}
