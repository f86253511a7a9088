/// The faults of a network link.
public struct LinkCondition: Hashable, Sendable {
    /// No data passes, and neither side is informed, as if all packets were lost. Pending data arrives when the link is restored, unless one side
    /// closes first.
    public var isCut = false
    /// The additional latency.
    public var delay = Duration.zero
    /// The bandwidth limit; nil for none.
    public var bytesPerSecond: Int?
    /// The percentage of lost packets. ``FaultProxy`` ignores it, because it works on TCP connections.
    public var lostPercent = 0

    public init(isCut: Bool = false, delay: Duration = .zero, bytesPerSecond: Int? = nil, lostPercent: Int = 0) {
        self.lostPercent = lostPercent
        self.isCut = isCut
        self.delay = delay
        self.bytesPerSecond = bytesPerSecond
    }

    /// Combines two conditions: the worse value of each fault.
    public func joined(with other: LinkCondition) -> LinkCondition {
        let rates = [bytesPerSecond, other.bytesPerSecond].compactMap { $0 }
        return LinkCondition(
            isCut: isCut || other.isCut, delay: max(delay, other.delay), bytesPerSecond: rates.min(),
            lostPercent: max(lostPercent, other.lostPercent))
    }
}
