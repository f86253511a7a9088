internal import EtcdAPI
package import HoldfastAPI

/// The settings of a partition group.
///
/// A value remembers which settings were assigned, and ``PartitionGroup/configure(_:replacingThoseOf:)`` changes only
/// those. In the settings of a table, all count as assigned.
public struct PartitionSettings: Hashable, Sendable {
    public enum Assignor: Int32, CaseIterable, Sendable {
        /// Divides partitions by weight, with as few moves as possible.
        case sticky = 0
        /// Gives each worker neighbouring partitions.
        case range = 1
        /// Chooses the owner by a hash of partition and worker. When a worker joins or leaves, only partitions that it
        /// gets or had move.
        case rendezvous = 2
        /// Uses ``pins`` only.
        case manual = 3
    }

    /// What is divided evenly among the workers.
    public enum Balance: CaseIterable, Sendable {
        /// The number of partitions, as ``assignor`` does it.
        case count
        /// The load that workers report with ``Partition/report(load:keys:)``. ``assignor`` has no effect then.
        case load
    }

    /// Which moves need approval.
    public enum Approval: Int32, CaseIterable, Sendable {
        case none = 0
        /// Moves between live workers, unless the owner is being drained.
        case rebalancing = 1
        case everything = 2
    }

    /// Partitions that a worker owns as long as it belongs to the group.
    public struct Pin: Hashable, Sendable {
        public var partitions: ClosedRange<Int>
        public var member: String

        public init(_ partitions: ClosedRange<Int>, to member: String) {
            self.partitions = partitions
            self.member = member
        }
    }

    /// The number of partitions before any split. It cannot be changed later, and neither can the boundaries.
    public var partitions: Int
    /// The first key of the second partition, the third and so on, if partitions are key ranges. If empty, a hash of the key selects the partition.
    public var boundaries: [Key] = [] { didSet { given.all.insert(.boundaries) } }
    public var assignor = Assignor.sticky { didSet { given.all.insert(.assignor) } }
    public var approval = Approval.none { didSet { given.all.insert(.approval) } }
    /// The maximum number of partitions that move between live workers at the same time; nil for no limit.
    public var movesMax: Int? { didSet { given.all.insert(.movesMax) } }
    /// Whether moves between live workers are stopped: no owner is asked to release another partition.
    public var isPaused = false { didSet { given.all.insert(.paused) } }
    /// Names of workers that keep their partitions but get no new ones.
    public var cordoned: [String] = [] { didSet { given.all.insert(.cordoned) } }
    /// Names of workers that release all their partitions.
    public var draining: [String] = [] { didSet { given.all.insert(.draining) } }
    public var pins: [Pin] = [] { didSet { given.all.insert(.pins) } }
    /// The number of standbys for each partition, up to 4.
    public var standbys = 0 { didSet { given.all.insert(.standbys) } }
    /// The reason for the settings.
    public var note = "" { didSet { given.all.insert(.note) } }
    public var balance = Balance.count { didSet { given.all.insert(.balance) } }
    /// With ``Balance/load``: whether hot partitions are split, and cold neighbours merged. The work must then use ``Partition/contains(_:)``.
    public var splits = false { didSet { given.all.insert(.split) } }
    /// With ``Balance/load``: the time between two plans, in whole seconds up to an hour; nil for 30 seconds.
    public var round: Duration? { didSet { given.all.insert(.round) } }

    /// The settings by their names in the API.
    enum Setting: String, CaseIterable {
        case boundaries, assignor, approval, paused, cordoned, draining, pins, standbys, note, balance, split
        case movesMax = "moves_max"
        case round = "round_seconds"
    }

    /// The settings that were assigned. They do not count for equality.
    struct Given: Hashable {
        var all: Set<Setting> = []

        static func == (_: Self, _: Self) -> Bool { true }
        func hash(into hasher: inout Hasher) {}
    }

    var given = Given()

    static let defaultRound = Duration.seconds(30)

    public init(partitions: Int) { self.partitions = partitions }

    init(_ message: PartitionSettingsMessage) throws(HoldfastError) {
        balance = message.assignor == .load ? .load : .count
        guard let assignor = balance == .load ? .sticky : Assignor(rawValue: message.assignor.rawValue),
            let approval = Approval(rawValue: message.approval.rawValue)
        else {
            throw HoldfastError(
                .unsupported, .notApplied, "the group has settings of a newer release: upgrade this client")
        }
        partitions = Int(message.partitions)
        boundaries = message.boundaries.map { Key($0) }
        (self.assignor, self.approval) = (assignor, approval)
        movesMax = message.movesMax == 0 ? nil : Int(message.movesMax)
        isPaused = message.isPaused
        cordoned = message.cordoned
        draining = message.draining
        pins = message.pins.map { Pin(Int($0.first)...Int(max($0.first, $0.last)), to: $0.member) }
        standbys = Int(message.standbys)
        note = message.note
        splits = message.splits
        round = message.roundSeconds == 0 ? nil : .seconds(message.roundSeconds)
        given.all = Set(Setting.allCases)
    }

    /// The request that replaces the assigned settings.
    var update: PartitionUpdateMessage {
        var update = PartitionUpdateMessage()
        // Clearing the balance also clears the settings that only a balance by load has.
        let cleared = given.all.subtracting(balance == .load ? [.balance] : [])
        (update.settings, update.clear) = (message, Setting.allCases.filter(cleared.contains).map(\.rawValue))
        return update
    }

    package var message: PartitionSettingsMessage {
        var message = PartitionSettingsMessage()
        message.partitions = UInt32(clamping: partitions)
        message.boundaries = boundaries.map(\.bytes)
        message.assignor = balance == .load ? .load : .init(rawValue: assignor.rawValue)
        message.approval = .init(rawValue: approval.rawValue)
        message.movesMax = UInt32(clamping: movesMax ?? 0)
        message.isPaused = isPaused
        message.cordoned = cordoned
        message.draining = draining
        message.pins = pins.map { pin in
            var message = PartitionPinMessage()
            message.first = UInt32(clamping: pin.partitions.lowerBound)
            message.last = UInt32(clamping: pin.partitions.upperBound)
            message.member = pin.member
            return message
        }
        message.standbys = UInt32(clamping: standbys)
        message.note = note
        message.splits = splits
        message.roundSeconds = round.map { UInt32(clamping: max($0.components.seconds, 1)) } ?? 0
        return message
    }
}
