/// Limits for the values of flags, with units in their names. Where etcd accepts more, a member uses the nearest limit; otherwise it does not start.
public enum SettingsLimits {
    public static let heartbeatMilliseconds: ClosedRange<Int64> = 1...10_000
    public static let watchProgressMilliseconds: ClosedRange<Int64> = 100...86_400_000
    /// Leases are checked about this often.
    public static let leaseMinMilliseconds: ClosedRange<Int64> = 100...86_400_000
    /// etcd's maximum. The minimum is ``heartbeatsPerElectionMin`` heartbeats.
    static let electionMillisecondsMax: Int64 = 50_000
    static let heartbeatsPerElectionMin: Int64 = 5
    public static let snapshotCount: ClosedRange<Int64> = 1...1_000_000_000
    public static let logVerifyMilliseconds: ClosedRange<Int64> = 0...31_536_000_000
    public static let stuckAfterMilliseconds: ClosedRange<Int64> = 0...31_536_000_000
    /// With its overhead of 512 KiB an entry must fit into a record of the log. Larger requests would delay all others.
    public static let requestBytes: ClosedRange<Int64> = 1...33_554_432
    /// From this size on a member logs a warning when it starts, as in etcd: each request of this size delays all others.
    public static let requestBytesRecommended: Int64 = 10_485_760
    /// Requests up to this size fit into every segment of the log.
    public static let ordinaryRequestBytes: Int64 = 7_864_320
    static let transactionOperations: ClosedRange<Int64> = 1...1_000_000
    /// The range of HTTP/2's setting.
    public static let streams: ClosedRange<Int64> = 0...4_294_967_295
    /// `--leader-priority`.
    public static let leaderPriority: ClosedRange<Int64> = 0...1_000
    public static let connectionThreads: ClosedRange<Int64> = 0...64
    /// More threads than this produce requests faster than the member's loop can execute them.
    public static let automaticConnectionThreadsMax = 4
    public static let quotaBytes: ClosedRange<Int64> = 1...1 << 50
    static let tokenSeconds: ClosedRange<Int64> = 1...31_536_000
    /// Each step doubles the time: 10 takes about 60 ms, and 16 four seconds. bcrypt allows up to 31, which would take a day.
    public static let bcryptCost: ClosedRange<Int64> = 4...16
    public static let nameBytesMax = 255
    static let tokenBytesMax = 1_024
    static let domainBytesMax = 253
    static let pathBytesMax = 4_000
    public static let membersMax = 64
    static let urlsPerListMax = 16
    static let originsMax = 64
    static let originBytesMax = 512
    static let hostsMax = 64
    static let hostsBytesMax = 16_384
}
