internal import Determinism

/// Generates the actions of a client of the workload `lock` from the run's seed.
///
/// A holder reads a number and writes the next one, both in the cluster and in a file. A bug in a lock shows if the holder loses it between the read
/// and the write.
public struct LockGenerator: Sendable {
    public static let lockName = "chaos"
    /// The value of this key is the number and the fencing token with which it was written.
    public static let countKey = "count"
    /// Long enough to survive a leader change.
    public static let timeToLive = Duration.seconds(2)

    /// How a holder reacts to the loss of its lock.
    public enum Care: String, Hashable, Sendable, CaseIterable {
        /// The default of the library: calls end when the task is cancelled or the session expires.
        case full
        /// The holder ignores the cancellation of its task. The library stops its calls, because the session has expired.
        case deaf
        /// The holder has only the fencing token, like a program that it started. Only the cluster can reject its writes.
        case tokenOnly
        /// Nothing stops the holder; see ``InjectedBug/fencing``.
        case none
    }

    /// A fault of the holder's process.
    public enum ClientFault: Hashable, Sendable {
        case stop(milliseconds: Int)
        case kill
    }

    public struct Turn: Hashable, Sendable {
        public var care: Care
        public var clientFault: ClientFault?
        /// Microseconds from acquiring the lock to the fault.
        public var delay: Int
    }

    /// One of this many turns has a fault.
    private static let clientFaultEvery = 50
    /// About the duration of a turn.
    private static let delays = 0..<8_000
    private static let stops = 500...5_000

    private let isBroken: Bool
    private var chance: SplitMix64
    /// The first turn of the first client has the longest pause. Later, faults of the members may keep every lock from passing on.
    private var beginsWithPause: Bool

    /// - Parameters:
    ///   - client: the client's number, from 1.
    ///   - lifetime: the number of earlier processes of this client.
    public init(seed: UInt64, client: Int, lifetime: Int, isBroken: Bool = false) {
        (self.isBroken, beginsWithPause) = (isBroken, client == 1 && lifetime == 0)
        let place = UInt64(truncatingIfNeeded: client) << 32 | UInt64(truncatingIfNeeded: lifetime)
        var seeds = SplitMix64(seed: seed ^ place &* 0xE703_7ED1_A0B4_28DB)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> Turn {
        let care = [Care.full, .deaf, .tokenOnly].randomElement(using: &chance) ?? .full
        let delay = Int.random(in: Self.delays, using: &chance)
        let isClientFault = Int.random(in: 0..<Self.clientFaultEvery, using: &chance) == 0
        let isEnd = Int.random(in: 0..<3, using: &chance) == 0
        let stop = Int.random(in: Self.stops, using: &chance)
        if beginsWithPause {
            beginsWithPause = false
            return Turn(
                care: isBroken ? .none : care, clientFault: .stop(milliseconds: Self.stops.upperBound), delay: 0)
        }
        return Turn(
            care: isBroken ? .none : care,
            clientFault: !isClientFault ? nil : isEnd ? .kill : .stop(milliseconds: stop), delay: delay)
    }
}
