internal import ClientCore
internal import HoldfastAPI

/// A partition that this program owns while its work runs.
public struct Partition: Hashable, Sendable {
    public let group: String
    public let number: Int
    /// Higher than the token of every earlier owner of its keys. The writes of the work carry it automatically.
    public let token: FencingToken
    /// Its keys. They stay the same while the work runs.
    public let range: PartitionRange
    let settings: PartitionSettingsMessage
    let reports: LoadReports
    let stop = StopSignal()

    /// Whether the work has to return, because the partition moves or is lost, or its worker leaves. With a `grace` the
    /// work can still write until that time has passed.
    public var isStopping: Bool { stop.isSet }

    /// Waits until the work has to return, at most for this time.
    ///
    /// - Returns: ``isStopping``, or true if the task is cancelled.
    public func waitForStop(atMost time: Duration) async -> Bool {
        await withTaskGroup(of: Void.self) { race in
            race.addTask { await stop.wait() }
            race.addTask { try? await HoldfastClock().sleep(for: time) }
            await race.next()
            race.cancelAll()
        }
        return isStopping || Task.isCancelled
    }

    /// Whether a key belongs to this partition. In a group that splits partitions, ``number`` alone does not determine
    /// that.
    public func contains(_ key: Key) -> Bool {
        let (base, position) = settings.locate(key.bytes)
        return base == range.base && Key(position) >= range.start && range.end.map { Key(position) < $0 } != false
    }

    /// Reports the current load, for ``PartitionSettings/balance`` and ``PartitionGroup/loads()``. It counts until the
    /// next call.
    ///
    /// This does not wait. The library sends the last load of each partition three times in a round.
    ///
    /// - Parameters:
    ///   - load: a rate, such as requests per second, with three decimal places. All workers must use the same unit.
    ///   - keys: the loads of its keys, or of the hottest ones. They determine where the partition is split. A
    ///     partition that is a range of keys needs them to find that point.
    public func report(load: Double, keys: [Key: Double] = [:]) {
        reports.set(number, epoch: token.number, load: load, keys: keys, isHashed: settings.boundaries.isEmpty)
    }

    public static func == (a: Self, b: Self) -> Bool { (a.group, a.number, a.token) == (b.group, b.number, b.token) }

    public func hash(into hasher: inout Hasher) { hasher.combine(token) }
}

/// The keys of a partition: those of an initial partition whose positions lie in a range.
/// The position of a key is the key itself if the group has boundaries, and otherwise the first eight bytes of its SHA-256 hash.
public struct PartitionRange: Hashable, Sendable {
    /// The partition that had these keys before any split.
    public var base: Int
    /// The first position; empty for the first range.
    public var start: Key
    /// The position after the last; nil for the last range.
    public var end: Key?

    init(of partition: Int, _ shape: PartitionShapeMessage?) {
        base = shape.map { Int($0.base) } ?? partition
        start = Key(shape?.start ?? [])
        end = shape.flatMap { $0.end.isEmpty ? nil : Key($0.end) }
    }
}
