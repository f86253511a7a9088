internal import Coordination
internal import MVCC

/// The groups that were read in this second. Decoding and placing a large one takes a hundred times as long as checking that it is unchanged.
struct RecentGroups {
    final class Read {
        let group: PartitionGroup
        private(set) lazy var plan = group.plan
        fileprivate let revision: Revision
        fileprivate let keyCounts: [Int]
        fileprivate let featureLevel: UInt32

        fileprivate init(_ group: PartitionGroup, _ revision: Revision, _ keyCounts: [Int], _ featureLevel: UInt32) {
            (self.group, self.revision, self.keyCounts, self.featureLevel) = (group, revision, keyCounts, featureLevel)
        }
    }

    private static let countMax = 4

    private var reads: [[UInt8]: Read] = [:]

    /// Nil if the group does not exist.
    mutating func read(_ name: [UInt8], in store: StoreView, featureLevel: UInt32) -> Read? {
        let ranges = PartitionGroup.ranges(readFor: name)
        let counts = ranges.map(store.count)
        // If no key is newer, equal numbers of keys mean that none was deleted.
        if let known = reads[name], known.keyCounts == counts, known.featureLevel == featureLevel,
            ranges.allSatisfy({ range in
                let newer = RangeQuery(range, limit: 1, keysOnly: true, modifiedMin: known.revision.next)
                return (try? store.range(newer))?.keyValues.isEmpty == true
            })
        {
            return known
        }
        guard let group = PartitionGroup(name, in: store, featureLevel: featureLevel) else { return nil }
        if reads.count == Self.countMax, reads[name] == nil { reads = [:] }
        reads[name] = Read(group, store.revision, counts, featureLevel)
        return reads[name]
    }
}
