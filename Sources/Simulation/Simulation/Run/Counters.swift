/// The values of all counters, for a run or all runs of a campaign.
public struct Counters: Hashable, Sendable {
    private var values = [Int](repeating: 0, count: Counter.allCases.count)

    public init() {}

    /// The value of this counter.
    public subscript(counter: Counter) -> Int {
        get { values[Int(counter.rawValue)] }
        set { values[Int(counter.rawValue)] = newValue }
    }

    public static func += (sum: inout Counters, more: Counters) {
        for place in sum.values.indices { sum.values[place] += more.values[place] }
    }

    /// Total number of injected faults.
    public var faults: Int { Counter.faults.reduce(0) { $0 + self[$1] } }

    /// Number of fault classes with at least one fault.
    public var faultClasses: Int { Counter.faults.count { self[$0] > 0 } }
}
