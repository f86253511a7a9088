/// The properties of links without faults.
public struct NetworkOptions: Hashable, Sendable {
    public var delay = DelayDistribution(
        minimum: 50_000, mean: 200_000, tail: Odds(perMillion: 1_000), tailFactor: 100)
    public var loss = Odds.never
    public var duplication = Odds.never
    /// How much later than the original a duplicate arrives.
    public var duplicateDelay = DelayDistribution(
        minimum: 0, mean: 5_000_000, tail: Odds(perMillion: 50_000), tailFactor: 1_000)
    public var corruption = Odds.never
    /// How often a message breaks its connection.
    public var breaks = Odds.never
    /// How often ``SimulatedNetwork/replay(at:)`` returns a message.
    public var replays = Odds.never
    /// Messages of a link arrive in the order in which they were sent, as on one TCP connection. Duplicates and replays may arrive out of order.
    public var isOrdered = false
    /// The bandwidth of each link; 0 for no limit.
    public var bytesPerSecond = 0
    /// Maximum queue of a link with limited bandwidth. Further messages are lost.
    public var queueBytesMax = 8 << 20

    public init() {}
}
