public import MVCC

/// The loads that the workers of a group have reported. Each member of the cluster keeps its own copy; loads are not
/// part of the replicated state.
public struct GroupLoads: Sendable {
    /// The load of one partition, in any unit.
    public struct Report: Sendable {
        public var partition: PartitionGrant
        public var load: Double
        /// Keys of the partition, with their parts of its load.
        public var keys: [(key: [UInt8], load: Double)]

        public init(_ partition: PartitionGrant, load: Double, keys: [(key: [UInt8], load: Double)] = []) {
            (self.partition, self.load, self.keys) = (partition, load, keys)
        }
    }

    public struct Entry: Sendable {
        let range: PartitionRange
        /// Smoothed, so that noise does not count as imbalance.
        public internal(set) var load: Double
        /// Follows only large changes, so that decisions about merges do not depend on noise at all.
        var level: Double
        /// The reported keys in the order of their positions, with their fractions of the load.
        var keys: [KeyLoad] = []
        /// A key with at least half of the load, and its fraction of it.
        public internal(set) var hotKey: (key: [UInt8], fraction: Double)?
        var second: Int
        /// The epoch of the report, and when the first one of that epoch came.
        var epoch: Revision
        var firstSecond: Int
        /// Whether ``LoadLag`` has replaced the load by a guess.
        var isGuess = false
    }

    private var entries: [Int: Entry] = [:]
    private var settings: (revision: Revision, value: PartitionSettings)?
    /// Reports count for this many rounds.
    private static let roundsValid = 3
    /// A load that changes by more than this fraction counts as a real change, not as noise.
    private static let jump = 0.2
    /// The weight of a new report. It is higher for a new owner, whose reports may still be rising.
    private static let smoothing = 0.2
    private static let earlySmoothing = 0.5

    public init() {}

    public var isEmpty: Bool { entries.isEmpty }

    /// The memory of a partition's entry, and of each of its keys beside the key's own bytes.
    public static let (entryBytes, keyBytes) = (192, 64)

    public var memoryBytes: Int {
        entries.values.reduce(0) { $1.keys.reduce($0 + Self.entryBytes) { $0 + Self.keyBytes + $1.position.count } }
    }

    /// The time between two plans; nil if the group does not follow load, as far as ``refresh(_:in:)`` has seen.
    public var roundSeconds: Int? { settings?.value.assignor == .load ? settings?.value.effectiveRoundSeconds : nil }

    /// Reads the settings of the group if they have changed. Returns false if it does not exist.
    @discardableResult
    public mutating func refresh(_ group: [UInt8], in store: StoreView) -> Bool {
        guard let record = store.get(PartitionKeys(group).settings) else {
            self = Self()
            return false
        }
        if settings?.revision != record.modified {
            settings = PartitionSettings(record.value).map { (record.modified, $0) }
        }
        return true
    }

    /// Takes the reports about partitions that the worker owns in these epochs, and ignores the others.
    ///
    /// - Parameter second: a number that rises once a second.
    public mutating func take(
        _ reports: [Report], from member: Revision, of group: [UInt8], in store: StoreView, at second: Int
    ) {
        guard refresh(group, in: store), let settings = settings?.value else { return }
        var blocks = PartitionBlocks(of: group, in: store)
        for report in reports {
            let number = report.partition.partition
            guard let partition = blocks.partition(number), partition.owner == member, member != .zero,
                partition.epoch == report.partition.epoch
            else { continue }
            let range = partition.range(as: number)
            var entry = Entry(
                range: range, load: report.load, level: report.load, second: second, epoch: partition.epoch,
                firstSecond: second)
            if let old = entries[number], old.range == range {
                if old.epoch == entry.epoch { entry.firstSecond = old.firstSecond }
                let isEarly = second - entry.firstSecond < (LoadLag.rounds + 1) * settings.effectiveRoundSeconds
                if abs(report.load - old.load) <= Self.jump * old.load {
                    entry.load = old.load + (isEarly ? Self.earlySmoothing : Self.smoothing) * (report.load - old.load)
                }
                if abs(entry.load - old.level) <= Self.jump * old.level { entry.level = old.level }
            }
            entry.take(report, settings)
            entries[number] = entry
        }
    }

    mutating func replace(loadOf partition: Int, by load: Double, isGuess: Bool) {
        guard var entry = entries[partition] else { return }
        (entry.load, entry.level, entry.isGuess) = (load, load, isGuess)
        entries[partition] = entry
    }

    /// Forgets the reports that are too old.
    public mutating func expire(at second: Int) {
        let oldest = second - Self.roundsValid * (settings?.value.effectiveRoundSeconds ?? 0)
        guard entries.values.contains(where: { $0.second < oldest }) else { return }
        entries = entries.filter { $0.value.second >= oldest }
    }

    /// Nil if nothing is known about the present keys of the partition. A load stays with a partition that moves.
    public func entry(of partition: Int, in group: PartitionGroup) -> Entry? {
        guard let entry = entries[partition], !group.partitions[partition].isUnused else { return nil }
        return entry.range == group.range(of: partition) ? entry : nil
    }
}

extension GroupLoads {
    /// The known loads of a group's partitions, and its keys that have more load than a worker should.
    public func summary(of group: PartitionGroup) -> LoadSummary {
        var summary = LoadSummary()
        let known = group.partitions.indices.compactMap { number in entry(of: number, in: group).map { (number, $0) } }
        summary.loads = known.map { ($0, $1.load) }
        summary.mean = known.reduce(0) { $0 + $1.1.load } / Double(max(group.receivers.count, 1))
        for (number, entry) in known {
            guard let (key, fraction) = entry.hotKey, fraction * entry.load > summary.mean else { continue }
            summary.hotKeys.append((number, key, fraction * entry.load))
        }
        return summary
    }
}

public struct LoadSummary: Sendable {
    public var loads: [(partition: Int, load: Double)] = []
    /// The mean load of a worker.
    public var mean = 0.0
    public var hotKeys: [(partition: Int, key: [UInt8], load: Double)] = []

    public init() {}

    /// The end of a partition's explanation; empty if its load is not known.
    public func explanation(of partition: Int) -> String {
        guard mean > 0, let load = loads.first(where: { $0.partition == partition })?.load else { return "" }
        let text = "; its load is \(Int((100 * load / mean).rounded())) % of the mean load of a worker"
        guard let hot = hotKeys.first(where: { $0.partition == partition }) else { return text }
        return text
            + "; the key \(String(decoding: hot.key, as: UTF8.self)) alone has \(Int((100 * hot.load / mean).rounded())) %, and cannot be divided"
    }
}

/// The position of a key, and its load or its fraction of one.
struct KeyLoad: Sendable {
    var position: [UInt8]
    var load: Double
}

extension GroupLoads.Entry {
    fileprivate mutating func take(_ report: GroupLoads.Report, _ settings: PartitionSettings) {
        let total = max(report.load, report.keys.reduce(0) { $0 + $1.load })
        for (key, load) in report.keys where load > 0 && settings.partition(of: key) == range.base {
            let position = settings.position(of: key)
            // The position that follows it must not be too long either.
            guard range.contains(position), position.count < PartitionLimits.splitKeyBytesMax,
                !keys.contains(where: { $0.position == position })
            else { continue }
            keys.append(KeyLoad(position: position, load: load / total))
            if 2 * load >= total { hotKey = (Array(key.prefix(PartitionLimits.splitKeyBytesMax)), load / total) }
        }
        keys.sort { $0.position.lexicographicallyPrecedes($1.position) }
    }
}
