package import HoldfastAPI

/// Decides from the successive states of a mirror whether it still reaches its first site.
package struct MirrorContact {
    package enum Verdict: Equatable {
        case alive
        case lost
        /// It is lost if nothing arrives for this time.
        case open(Duration)
    }

    /// On a slow link the steps of a mirror are seconds apart, and up to its lag.
    private static let silence = Duration.seconds(10)...Duration.seconds(60)
    /// A step and its report can still arrive after the first site has stopped.
    private static let lateStepsMax = 2

    private var last: (revision: Int64, at: Duration)?
    private var steps = 0
    private var lastStepAt: Duration?

    package init() {}

    /// - Parameter waited: the time since the first site was found not to respond, at which `status` was requested.
    package mutating func verdict(on status: MigrationResponse, after waited: Duration) -> Verdict {
        let lag = Duration.milliseconds(status.lagMilliseconds)
        let silent = Duration.milliseconds(status.silentMilliseconds)
        if let last, status.revision != last.revision || silent < waited - last.at {
            (steps, lastStepAt) = (steps + 1, waited)
        }
        last = (status.revision, waited)
        guard lag + .milliseconds(500) >= waited, steps <= Self.lateStepsMax else { return .alive }
        let needed = min(max(lag - silent, Self.silence.lowerBound), Self.silence.upperBound)
        let rest = needed - (lastStepAt.map { waited - $0 } ?? silent)
        return rest > .zero ? .open(rest) : .lost
    }
}
