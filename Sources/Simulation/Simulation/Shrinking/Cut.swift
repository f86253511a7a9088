/// The part of a seed's run that is kept: some of its faults, perhaps shorter, fewer clients, watchers and lease holders, an earlier end.
/// Nil keeps what the seed gives.
public struct Cut: Hashable, Sendable {
    public struct Kept: Hashable, Sendable {
        /// The fault's index in the seed's plan.
        public var number: Int
        /// The fault's duration is divided by this number, which is at least 1.
        public var divisor: UInt64

        public init(_ number: Int, divisor: UInt64 = 1) {
            self.number = number
            self.divisor = divisor
        }
    }

    public var faults: [Kept]?
    public var clients: Int?
    /// Number of clients with watches.
    public var watchers: Int?
    /// Number of clients with leases.
    public var holders: Int?
    /// How long faults may happen.
    public var milliseconds: UInt64?

    public init() {}

    /// Parses the list of faults of the command line: `3,7/2` is fault 3, and fault 7 for half of its time. Nil if the list is invalid.
    static func faults(_ text: String) -> [Kept]? {
        guard text != none else { return [] }
        var kept: [Kept] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let numbers = part.split(separator: "/", omittingEmptySubsequences: false)
            guard (1...2).contains(numbers.count), let number = Int(numbers[0]), number >= 0 else { return nil }
            guard numbers.count == 2 else {
                kept.append(Kept(number))
                continue
            }
            guard let divisor = UInt64(numbers[1]), divisor > 0 else { return nil }
            kept.append(Kept(number, divisor: divisor))
        }
        return kept
    }

    /// The word for no faults.
    private static let none = "none"

    /// The command-line flags for this cut.
    public var words: [String] {
        var words: [String] = []
        if let faults {
            let list = faults.map { $0.divisor == 1 ? "\($0.number)" : "\($0.number)/\($0.divisor)" }
            words += ["--only", list.isEmpty ? Self.none : list.joined(separator: ",")]
        }
        if let clients { words += ["--clients", "\(clients)"] }
        if let watchers { words += ["--watchers", "\(watchers)"] }
        if let holders { words += ["--holders", "\(holders)"] }
        if let milliseconds { words += ["--milliseconds", "\(milliseconds)"] }
        return words
    }
}

extension RunOptions {
    /// Reduces the run to the kept part. Ignores faults that are not in the plan.
    public mutating func apply(_ cut: Cut) {
        if let kept = cut.faults {
            plan = kept.filter { plan.indices.contains($0.number) }.sorted { $0.number < $1.number }.map { kept in
                var fault = plan[kept.number]
                fault.ends = fault.begins + (fault.ends - fault.begins) / kept.divisor
                return fault
            }
        }
        if let kept = cut.clients { clients = min(clients, max(1, kept)) }
        if let kept = cut.watchers { watch.clients = min(watch.clients, max(0, kept)) }
        if let kept = cut.holders { lease.holders = min(lease.holders, max(0, kept)) }
        if let milliseconds = cut.milliseconds {
            faultNanoseconds = min(
                faultNanoseconds, milliseconds.multipliedReportingOverflow(by: 1_000_000).partialValue)
        }
    }

    /// The planned faults, one per line.
    public var schedule: [String] {
        plan.map { "fault \($0.number): \($0.kind), \(Trace.stamp($0.begins)) to \(Trace.stamp($0.ends))" }
    }

    /// A cut that contains everything, as the start for shrinking.
    var everything: Cut {
        var cut = Cut()
        cut.faults = plan.map { Cut.Kept($0.number) }
        cut.clients = clients
        cut.watchers = watch.clients
        cut.holders = lease.holders
        cut.milliseconds = faultNanoseconds / 1_000_000
        return cut
    }
}
