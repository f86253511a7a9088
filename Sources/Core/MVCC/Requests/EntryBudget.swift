/// The limit for the work of one command of the log, and the cost of each kind of work. No other write is applied
/// meanwhile.
///
/// A step takes about 0.1 µs. Deleting ordinary keys, also with their lease, is free: it cannot be split, and its cost
/// is bounded by the earlier puts. The costs decide which transactions are applied, so a change of them needs a feature
/// level.
public enum EntryBudget {
    /// The limit. A registry's command and the transaction that is attached to it get half each.
    public static let steps = 1_000_000

    /// The cost of a key that a scan or a comparison visits.
    public static let visit = 1
    /// The cost of a key that a range read visits, and may copy.
    public static let copy = 4
    /// A search: for one key, for the number of keys in a range, or for the start of a scan.
    public static let lookup = 10
    /// A put, or the deletion of a registry's key.
    public static let write = 30

    /// For bytes that are copied, compared or hashed.
    public static func steps(forBytes bytes: Int) -> Int { bytes / 256 }
}

/// Counts the steps that a store really takes, so that the simulator and tests can compare them with the ``EntryBudget``.
///
/// Members have none, and no decision may depend on it. Use the store and its views on one thread at a time while they have one.
public final class StepMeter: @unchecked Sendable {
    private var steps = 0

    public init() {}

    /// The steps since the last call.
    public func take() -> Int {
        defer { steps = 0 }
        return steps
    }

    fileprivate func add(_ count: Int) { steps += count }
}

extension StoreView {
    /// Reads and writes count themselves. Call this for other work of a command.
    public func countSteps(_ steps: @autoclosure () -> Int) {
        if let meter = system.meter { meter.add(steps()) }
    }
}

extension VersionedStore {
    /// Counts the steps of this store, and of the views that are taken from now on.
    public var meter: StepMeter? {
        get { view.system.meter }
        set { view.system.meter = newValue }
    }
}
