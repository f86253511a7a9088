internal import Bytes
public import MVCC

/// The owner of a partition, and the worker to which it moves.
public struct Partition: Hashable, Sendable {
    /// The ``PartitionMember/number`` of the owner; zero if there is none.
    public internal(set) var owner = Revision.zero
    /// The revision at which the current or last owner got the partition: a fencing token that rises with each grant.
    public internal(set) var epoch = Revision.zero
    /// The worker that gets the partition when the owner has released it or left. Zero if the partition does not move.
    public internal(set) var next = Revision.zero
    /// Whether the owner has been asked to release the partition.
    public internal(set) var isRecalled = false
    /// Workers that keep a copy, and are the first to get the partition when the owner has left.
    public internal(set) var standbys: [Revision] = []

    /// Why a ``LoadPlan`` moved it last.
    public internal(set) var cause = LoadCause.none
    private var storedShape = StoredShape.initial

    /// Most partitions were never split, and stay cheap to copy and compare.
    private enum StoredShape: Hashable {
        case initial
        indirect case changed(PartitionShape)
    }

    init() {}

    /// The result of splits and merges, including a planned one.
    public internal(set) var shape: PartitionShape {
        get { if case .changed(let shape) = storedShape { shape } else { PartitionShape() } }
        set { storedShape = newValue == PartitionShape() ? .initial : .changed(newValue) }
    }

    var hasInitialShape: Bool { if case .initial = storedShape { true } else { false } }

    /// Whether a merge has left this number without keys. A later split uses it again.
    public var isUnused: Bool { !hasInitialShape && shape.isUnused }

    /// What happens to it when its owner has released it.
    public var reshaping: PartitionShape.Change? { hasInitialShape ? nil : shape.change }

    /// Whether it has only a part of the keys of an initial partition, or is about to.
    var hasRange: Bool { !hasInitialShape && (shape.range != nil || reshaping != nil) }

    /// The partition's keys, given its number.
    public func range(as number: Int) -> PartitionRange { shape.range ?? PartitionRange(base: number) }

    /// Only this function assigns owners. The partition has no owner then, and its new epoch is higher than all earlier ones.
    mutating func grant(at revision: Revision) {
        invariant(owner == .zero, "a partition has one owner")
        invariant(epoch < revision, "the epoch of a partition grows with each grant")
        (owner, epoch, next) = (next, revision, .zero)
    }

    /// Cancels its move, split or merge.
    mutating func stay() {
        if next != .zero { cause = .none }
        next = .zero
        if !hasInitialShape { shape.change = nil }
    }

    /// The worker that should own the partition.
    var meant: Revision { next == .zero ? owner : next }

    /// Removes the owner. The epoch stays, so that the next one can be checked to be higher.
    mutating func free() {
        owner = .zero
        isRecalled = false
    }
}

/// Why a ``LoadPlan`` changes a partition.
public enum LoadCause: Hashable, Sendable {
    case none
    /// It is to be merged with a neighbour.
    case merge
    /// Its owner had this much of its share of the load.
    case overload(percent: UInt16)

    init(number: UInt64) {
        self = number == 0 ? .none : number == 1 ? .merge : .overload(percent: UInt16(clamping: number))
    }

    var number: UInt64 {
        switch self {
        case .none: 0
        case .merge: 1
        case .overload(let percent): UInt64(max(percent, 2))
        }
    }
}
