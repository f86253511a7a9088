internal import Determinism

/// The recent input of a connection in bytes. An eighth is subtracted every millisecond.
///
/// Connections with the lowest debt are read first, so a connection with little input never waits for busy ones. A new connection starts with a high
/// debt: a client that opens thousands of connections does not delay existing ones. Of two new connections, the older is read first.
/// The debt counts bytes, not time, because a pause of this process would distort times.
struct InputDebt {
    /// How often the debt is reduced. Half of it is gone after five or six periods, nearly all after fifty.
    static let periodNanoseconds: UInt64 = 1_000_000
    private static let periodsMax: UInt64 = 128
    static let ofArrivalBytes: UInt64 = 64 << 10
    /// A connection with a higher debt counts as heavy: it sends about 4 MB/s, or causes about 15,000 reads per second.
    static let heavyBytes: UInt64 = 32 << 10
    /// The fixed cost of a read, added to the bytes it returns.
    static let ofReadBytes: UInt64 = 256

    private(set) var bytes = ofArrivalBytes
    private var settledAt: Instant

    var isHeavy: Bool { bytes > Self.heavyBytes }

    /// The debt of a new connection.
    init(at now: Instant) { settledAt = now }

    /// Reduces the debt by the time that has passed.
    mutating func settle(at now: Instant) {
        guard now > settledAt else { return }
        let periods = (now.nanoseconds - settledAt.nanoseconds) / Self.periodNanoseconds
        settledAt.nanoseconds += periods * Self.periodNanoseconds
        guard periods < Self.periodsMax else {
            bytes = 0
            return
        }
        for _ in 0..<periods { bytes -= (bytes + 7) / 8 }
    }

    mutating func charge(_ count: Int) { bytes &+= Self.ofReadBytes &+ UInt64(count) }
}
