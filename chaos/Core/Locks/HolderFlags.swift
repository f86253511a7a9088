/// The arguments of a client process of the workload `lock`.
public struct HolderFlags: Hashable, Sendable {
    /// The hidden command of the program `chaos` that runs such a client.
    public static let command = "hold"

    /// The client's number, from 1.
    public var client: Int
    /// The number of earlier processes of this client.
    public var lifetime: Int
    public var seed: UInt64
    /// The start of the run on the monotonic clock.
    public var origin: UInt64
    /// The minimum time between the starts of two lock attempts, in milliseconds.
    public var period: Int
    public var isBroken: Bool
    /// The file that contains a counter.
    public var file: String
    /// The client addresses of all members, as `host:port`.
    public var endpoints: [String]

    public init(
        client: Int, lifetime: Int, seed: UInt64, origin: UInt64, period: Int, isBroken: Bool, file: String,
        endpoints: [String]
    ) {
        (self.client, self.lifetime, self.seed, self.origin) = (client, lifetime, seed, origin)
        (self.period, self.isBroken, self.file, self.endpoints) = (period, isBroken, file, endpoints)
    }

    /// Values without flag names, in a fixed order, because only this program writes them.
    public var arguments: [String] {
        ["\(client)", "\(lifetime)", "\(seed)", "\(origin)", "\(period)", "\(isBroken)", file] + endpoints
    }

    /// Returns nil unless ``arguments`` produced the values.
    public init?(_ arguments: [String]) {
        guard arguments.count > 7, let client = Int(arguments[0]), let lifetime = Int(arguments[1]),
            let seed = UInt64(arguments[2]), let origin = UInt64(arguments[3]), let period = Int(arguments[4]),
            let isBroken = Bool(arguments[5])
        else { return nil }
        self.init(
            client: client, lifetime: lifetime, seed: seed, origin: origin, period: period, isBroken: isBroken,
            file: arguments[6], endpoints: Array(arguments[7...]))
    }

    public var plan: LockGenerator { LockGenerator(seed: seed, client: client, lifetime: lifetime, isBroken: isBroken) }
}
