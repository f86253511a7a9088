internal import LocalCluster
internal import Synchronization
internal import ChaosCore

/// The history that was read from the members before it was compacted.
final class EvidenceStore: Sendable {
    struct Pages: Sendable {
        /// All revisions up to this one were read from every member. The first revision is that of an empty store.
        var through: Int64 = 1
        /// By member, ascending.
        var versions: [Int: [StoredVersion]] = [:]
    }

    private let state = Mutex(Pages())

    var pages: Pages { state.withLock { $0 } }

    /// Reads the new revisions from all members and returns the revision up to which the history can be compacted.
    func read(_ members: [MemberSpec], _ options: RunOptions, _ retryLoop: RetryLoop) throws -> Int64 {
        var pages = pages
        let readers = members.map { (number: $0.number, reader: VersionReader($0, options, retryLoop)) }
        let revision = try readers.first?.reader.latestRevision() ?? 0
        guard revision > pages.through else { return pages.through }
        for (number, reader) in readers {
            pages.versions[number, default: []] += try reader.versions(pages.through + 1...revision) { _ in }
        }
        pages.through = revision
        state.withLock { $0 = pages }
        return revision
    }
}
