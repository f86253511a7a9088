/// The combined results of a campaign's runs.
public struct CampaignStatistics: Hashable, Sendable {
    public private(set) var runs = 0
    /// Runs that ended with their process and have no counters.
    public var lostRuns = 0
    public var comparedRuns = 0
    public var differingRuns = 0
    public private(set) var excusedRuns = 0
    public private(set) var sums = Counters()
    /// Number of runs that hit each mark, indexed by its raw value.
    private var marks = [Int](repeating: 0, count: Mark.allCases.count)
    /// The value of each counter in each run, indexed by the counter's raw value.
    private var values = [[UInt32]](repeating: [], count: Counter.allCases.count)
    private var faults: [UInt32] = []
    private var faultClasses: [UInt32] = []
    public var simulatedNanoseconds: UInt64 = 0
    public var processorNanoseconds: UInt64 = 0

    public init() {}

    public mutating func add(_ report: RunReport) {
        runs += 1
        if report.livenessSkipReason != nil { excusedRuns += 1 }
        sums += report.counters
        for counter in Counter.allCases {
            values[Int(counter.rawValue)].append(UInt32(clamping: report.counters[counter]))
        }
        for mark in report.marks.all { marks[Int(mark.rawValue)] += 1 }
        faults.append(UInt32(clamping: report.counters.faults))
        faultClasses.append(UInt32(clamping: report.counters.faultClasses))
    }

    /// Number of runs that hit the mark.
    public func runs(hitting mark: Mark) -> Int { marks[Int(mark.rawValue)] }

    public func median(_ counter: Counter) -> Int { Self.median(values[Int(counter.rawValue)]) }
    public var medianFaults: Int { Self.median(faults) }
    public var medianFaultClasses: Int { Self.median(faultClasses) }

    /// The lower of the two middle values; 0 if there are none.
    private static func median(_ values: [UInt32]) -> Int {
        values.isEmpty ? 0 : Int(values.sorted()[(values.count - 1) / 2])
    }

    /// Simulated seconds per second of CPU time.
    public var ratio: Double {
        processorNanoseconds == 0 ? 0 : Double(simulatedNanoseconds) / Double(processorNanoseconds)
    }
}
